"""Runs spark/Sales.java on three regional shards, and checks its result and that no primary of a shard was read."""
import os
import subprocess

from cluster import REGIONS, ROOT, Cluster, rows

CUSTOMERS, PRODUCTS = 3000, 20
LOAD = """USE graph.byName('shop.' + $region)
    UNWIND range(0, $products - 1) AS sku CREATE (p:Product {sku: sku})
    WITH p UNWIND range(p.sku, $customers - 1, $products) AS n
    CREATE (:Customer {id: $region + n})-[:BOUGHT {quantity: 1 + n % 7}]->(p)"""

with Cluster(dict.fromkeys(REGIONS, 2)) as c, c.servers[0].driver() as driver:
    c.create_shop({region: region for region in REGIONS}, "1 PRIMARY 1 SECONDARY")
    c.create_shop({"products": "eu"}, "1 PRIMARY 1 SECONDARY")
    for region in REGIONS:
        rows(driver, "shop", LOAD, region=region, products=PRODUCTS, customers=CUSTOMERS)
    roles = {
        (region, role): next(s for s in c.servers if s.address() == address)
        for region in REGIONS
        for role, address in rows(driver, "system", f"SHOW DATABASE {region}db YIELD role, address")
    }

    def statements() -> dict[tuple[str, str], float]:
        return {key: s.metric(f'graticule_statement_seconds_count{{database="{key[0]}db"}}') for key, s in roles.items()}

    before = statements()
    subprocess.run(
        ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
         "-cp", f"{ROOT}/build/spark/dependency/*", f"{ROOT}/e2e/shards/spark/Sales.java", f"neo4j://{c.servers[0].address()}"],
        env=os.environ | {"SPARK_LOCAL_IP": "127.0.0.1", "SPARK_LOCAL_HOSTNAME": "localhost"},
        cwd=c.folder.name, check=True, timeout=900,
    )
    ran = {key: int(count - before[key]) for key, count in statements().items()}
    assert len(ran) == 6 and all((count > 0) == (role == "secondary") for (_, role), count in ran.items()), ran
    totals = rows(driver, "shop", "USE shop.products MATCH (p:Product) RETURN p.sku, p.sold, p.shards ORDER BY p.sku")
    sold = [len(REGIONS) * sum(1 + n % 7 for n in range(sku, CUSTOMERS, PRODUCTS)) for sku in range(PRODUCTS)]
    assert totals == [(sku, sold[sku], len(REGIONS)) for sku in range(PRODUCTS)], totals
    print(f"spark: passed; statements by shard and role: {ran}")
