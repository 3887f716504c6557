"""A bank whose accounts live in regional shards. docs/shard-transfers.md explains it.

    bank.py add-shard SHARD REGION        bank.py transfer ID PAYER PAYEE AMOUNT
    bank.py open SHARD ACCOUNT BALANCE    bank.py move ACCOUNT SHARD
    bank.py show                          bank.py split SHARD NEW_SHARD REGION FIRST_ACCOUNT

NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD name the cluster. relay.py must run for money and accounts to arrive.
"""
import logging
import os
import sys
import time
from typing import Any

from neo4j import GraphDatabase, Query
from neo4j.exceptions import DriverError, Neo4jError

PATIENCE = 300  # seconds for which a statement is repeated, and an account is waited for
UNKNOWN_OUTCOME = "Neo.DatabaseError.Transaction.TransactionCommitFailed"

SCHEMA = [f"CREATE CONSTRAINT IF NOT EXISTS FOR (n:{label}) REQUIRE n.id IS UNIQUE"
          for label in ("Account", "Booking", "Outbox")]

DEBIT = """
MATCH (a:Account {id: $payer}) WHERE a.movedTo IS NULL
WITH a, EXISTS { (:Booking {id: $id + '/debit'}) } AS booked, a.balance >= $amount AS covered
CALL (a, booked, covered) {
  WITH a WHERE covered AND NOT booked
  SET a.balance = a.balance - $amount
  CREATE (a)-[:BOOKED]->(:Booking {id: $id + '/debit', amount: -$amount}),
    (:Outbox {id: randomUUID(), shard: $shard, kind: 'credit',
              account: $payee, booking: $id + '/credit', amount: $amount})
}
RETURN booked OR covered
"""

LEAVE = """
MATCH (a:Account) WHERE a.id IN $accounts AND a.movedTo IS NULL
WITH a, [(a)-[:BOOKED]->(b) | b] AS bookings
CREATE (:Outbox {id: randomUUID(), shard: $shard, kind: 'account', account: a.id, balance: a.balance,
                 moves: a.moves + 1, bookings: [b IN bookings | b.id], amounts: [b IN bookings | b.amount]})
SET a.movedTo = $shard, a.balance = null
FOREACH (b IN bookings | DETACH DELETE b)
"""

EACH_SHARD = "UNWIND graph.names() AS shard CALL (shard) { USE graph.byName(shard) "
FIND = EACH_SHARD + "MATCH (a:Account {id: $account}) RETURN a.movedTo IS NULL AS here } RETURN shard, here"
SHOW = EACH_SHARD + "MATCH (a:Account) WHERE a.movedTo IS NULL RETURN a } RETURN a.id, shard, a.balance ORDER BY a.id"


class Bank:
    """Every method can be repeated after a crash or an error. Threads may share one Bank."""

    def __init__(self) -> None:
        password = os.environ.get("NEO4J_PASSWORD")
        auth = (os.environ.get("NEO4J_USERNAME", "neo4j"), password) if password else None
        self.driver = GraphDatabase.driver(os.environ.get("NEO4J_URI", "neo4j://localhost:7687"), auth=auth)
        self.shards: dict[str, str] = {}  # where each account was last seen

    def run(self, database: str, text: str, key: str | None = None, **parameters: Any) -> list[list[Any]]:
        """Runs a statement until its outcome is known. With a key it commits at most once in that database."""
        query = Query(text, metadata={"idempotencyKey": key} if key else None)
        began = time.monotonic()
        while True:
            try:
                with self.driver.session(database=database) as session:
                    return session.run(query, parameters).values()
            except (Neo4jError, DriverError) as error:
                passing = error.is_retryable() or isinstance(error, DriverError) or error.code == UNKNOWN_OUTCOME
                if not passing or time.monotonic() - began > PATIENCE:
                    raise
                time.sleep(0.2)

    def add_shard(self, shard: str, region: str) -> None:
        """The alias comes last, so that nobody uses the shard before it has its constraints."""
        database = shard.replace(".", "-")
        options = {"survive": "zone", "allowedRegions": [region], "txLogEnrichment": "DIFF"}
        self.run("system", "CREATE COMPOSITE DATABASE bank IF NOT EXISTS")
        self.run("system", "CREATE DATABASE $name IF NOT EXISTS OPTIONS $options", name=database, options=options)
        self.run("system", "START DATABASE $name WAIT", name=database)
        for constraint in SCHEMA:
            self.run(database, constraint)
        self.run("system", "CREATE ALIAS $shard IF NOT EXISTS FOR DATABASE $name", shard=shard, name=database)
        self.run("system", "START DATABASE bank WAIT")  # until every server knows the alias

    def open(self, shard: str, account: str, balance: int) -> None:
        """No constraint spans shards, so the caller must choose an id that no other shard has."""
        self.run(shard, "MERGE (a:Account {id: $id}) ON CREATE SET a.balance = $balance, a.moves = 0",
                 id=account, balance=balance)

    def find(self, account: str) -> str:
        """Asks all shards where an account is, and waits while it is between two."""
        deadline = time.monotonic() + PATIENCE
        while rows := self.run("bank", FIND, account=account):
            for shard, here in rows:
                if here:
                    self.shards[account] = shard
                    return str(shard)
            if time.monotonic() > deadline:
                raise TimeoutError(f"account {account} is still moving: is the relay running?")
            time.sleep(0.1)
        raise LookupError(f"there is no account {account}")

    def transfer(self, transfer_id: str, payer: str, payee: str, amount: int) -> bool:
        """Returns False if the payer lacks the money. After True the debit is booked, and the credit will be."""
        if amount <= 0:
            raise ValueError("the amount must be positive")
        target = self.shards.get(payee) or self.find(payee)  # if that is outdated, the credit is forwarded
        source = self.shards.get(payer) or self.find(payer)
        while not (rows := self.run(source, DEBIT, key=transfer_id,
                                    id=transfer_id, payer=payer, payee=payee, amount=amount, shard=target)):
            source = self.find(payer)
        return bool(rows[0][0])

    def check_shard(self, shard: str) -> None:
        if [shard] not in self.run("bank", "UNWIND graph.names() AS shard RETURN shard"):
            raise LookupError(f"there is no shard {shard}")

    def move(self, account: str, shard: str) -> None:
        """Returns once the account has arrived."""
        self.check_shard(shard)
        while (source := self.find(account)) != shard:
            self.run(source, LEAVE, accounts=[account], shard=shard)

    def split(self, shard: str, new_shard: str, region: str, first_account: str) -> None:
        """Moves the accounts from first_account on into a new shard, a hundred at a time."""
        self.check_shard(shard)
        if new_shard == shard:
            raise ValueError("the new shard needs a name of its own")
        self.add_shard(new_shard, region)
        batch = "MATCH (a:Account) WHERE a.id >= $first AND a.movedTo IS NULL RETURN a.id ORDER BY a.id LIMIT 100"
        while accounts := [row[0] for row in self.run(shard, batch, first=first_account)]:
            self.run(shard, LEAVE, accounts=accounts, shard=new_shard)
            for account in accounts:
                self.find(account)


def main() -> None:
    logging.getLogger("neo4j").setLevel(logging.ERROR)
    bank = Bank()
    with bank.driver:
        match sys.argv[1:]:
            case ["add-shard", shard, region]:
                bank.add_shard(shard, region)
            case ["open", shard, account, balance]:
                bank.open(shard, account, int(balance))
            case ["transfer", transfer_id, payer, payee, amount]:
                print("booked" if bank.transfer(transfer_id, payer, payee, int(amount)) else "refused")
            case ["move", account, shard]:
                bank.move(account, shard)
            case ["split", shard, new_shard, region, first_account]:
                bank.split(shard, new_shard, region, first_account)
            case ["show"]:
                for row in bank.run("bank", SHOW):
                    print(*row)
            case _:
                sys.exit(__doc__)


if __name__ == "__main__":
    main()
