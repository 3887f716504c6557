package node_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/routing"
)

// told gives the first column of a statement's rows, or the code of its error.
func (c *cluster) told(tx neo4j.ExplicitTransaction, query string) string {
	rows, err := c.in(tx, query)
	if err != nil {
		return codeOf(err)
	}
	var out []string
	for _, row := range rows {
		out = append(out, fmt.Sprint(row[0]))
	}
	return strings.Join(out, " ")
}

const (
	users     = "SHOW USERS YIELD user WHERE user <> 'neo4j'"
	databases = "SHOW DATABASES YIELD name, address WHERE NOT name IN ['neo4j', 'system']"
)

func TestCommandsTakeEffectWithTheirTransaction(t *testing.T) {
	if simulated(t, TestCommandsTakeEffectWithTheirTransaction) {
		return
	}
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	script := []string{
		"CREATE USER ada SET PASSWORD 'whatever it is'", "CREATE ROLE clerk", "GRANT ROLE clerk TO ada", "RENAME USER ada TO bea",
		"CREATE USER carl SET PASSWORD 'whatever it is'", "DROP USER carl", "CREATE DATABASE orders", "CREATE ALIAS shop FOR DATABASE orders",
	}
	for _, commits := range []bool{false, true} {
		tx := c.begin(d)
		for _, q := range script {
			if got := c.told(tx, q); got != "" {
				t.Fatalf("%s: %s", q, got)
			}
		}
		for q, want := range map[string]string{users: "bea", databases: "orders", "SHOW ALIASES FOR DATABASE": "shop", "SHOW USERS YIELD roles, user WHERE user = 'bea'": "[PUBLIC clerk]"} {
			if got := c.told(tx, q); got != want {
				t.Errorf("the transaction sees %q by %s, want %q", got, q, want)
			}
			if rows := c.run(d, q, nil); len(rows) > 0 {
				t.Errorf("others see %v by %s before the commit", rows, q)
			}
		}
		if !commits {
			if err := tx.Rollback(t.Context()); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if err := tx.Commit(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(c.run(d, users, nil), c.run(d, "SHOW ALIASES FOR DATABASE YIELD name, database", nil)); got != "[[bea]] [[shop orders]]" {
			t.Errorf("after the commit there is %s", got)
		}
	}
}

// WAIT can only be told after a commit: in Neo4j it makes one, of what came before too.
func TestWaitCommits(t *testing.T) {
	if simulated(t, TestWaitCommits) {
		return
	}
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	tx := c.begin(d)
	for _, q := range []string{"CREATE USER ada SET PASSWORD 'whatever it is'", "CREATE DATABASE orders WAIT", "CREATE USER bea SET PASSWORD 'whatever it is'"} {
		if got := c.told(tx, q); got != "" && got != c.members[0].cfg.Bolt.Listen {
			t.Fatalf("%s: %s", q, got)
		}
	}
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(c.run(d, users, nil), c.value(d, "RETURN 1", neo4j.ExecuteQueryWithDatabase("orders"))); got != "[[ada]] 1" {
		t.Errorf("there is %s", got)
	}
	if got, want := fmt.Sprint(c.run(d, "DROP DATABASE orders WAIT", nil)), fmt.Sprintf("[[%s CaughtUp caught up true]]", c.members[0].cfg.Bolt.Listen); got != want {
		t.Errorf("the drop gives %s, want %s", got, want)
	}
}

func TestTransactionsThatMakeTheSameUser(t *testing.T) {
	if simulated(t, TestTransactionsThatMakeTheSameUser) {
		return
	}
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	const ada, bea = "CREATE USER ada SET PASSWORD 'whatever it is'", "CREATE USER bea SET PASSWORD 'whatever it is'"
	first, second, third := c.begin(d), c.begin(d), c.begin(d)
	if got := c.told(first, ada) + c.told(second, ada) + c.told(third, bea); got != "" {
		t.Fatal(got)
	}
	if err := errors.Join(first.Commit(t.Context()), third.Commit(t.Context())); err != nil {
		t.Error(err)
	}
	if got := codeOf(second.Commit(t.Context())); got != "Neo.TransientError.Transaction.Outdated" {
		t.Errorf("the second one ended with %s", got)
	}
}

// Many change the same role and make users, each by twos, at all servers at once:
// nothing is lost, and nobody sees one without the other.
func TestTransactionsOfManyAdministrators(t *testing.T) {
	if simulated(t, TestTransactionsOfManyAdministrators) {
		return
	}
	c := startCluster(t, "eu", "us", "ap")
	const each = 4
	c.run(c.driver("bolt", c.members[0]), "CREATE ROLE clerk", nil)
	var working sync.WaitGroup
	for i, m := range c.members {
		d := c.driver("bolt", m)
		working.Go(func() {
			s := d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
			defer s.Close(t.Context())
			for j := range each {
				_, err := s.ExecuteWrite(t.Context(), func(tx neo4j.ManagedTransaction) (any, error) {
					for _, q := range []string{"CREATE USER a%[1]d SET PASSWORD 'whatever it is'", "GRANT TRAVERSE ON GRAPH * NODES L%[1]d TO clerk", "CREATE USER b%[1]d SET PASSWORD 'whatever it is'", "GRANT ROLE clerk TO a%[1]d, b%[1]d"} {
						if _, err := tx.Run(t.Context(), fmt.Sprintf(q, i*each+j), nil); err != nil {
							return nil, err
						}
					}
					return nil, nil
				})
				if err != nil {
					t.Errorf("%s: %v", m.cfg.Name, err)
				}
			}
		})
	}
	done := make(chan struct{})
	go func() { working.Wait(); close(done) }()
	reader := c.driver("bolt", c.members[1])
	for looking := true; looking; {
		select {
		case <-done:
			looking = false
		default:
		}
		rows := c.run(reader, "SHOW ROLES WITH USERS YIELD role, member WHERE role = 'clerk' AND member IS NOT NULL", nil)
		if len(rows)%2 != 0 {
			t.Fatalf("a transaction is seen in part: %v", rows)
		}
	}
	last := c.driver("bolt", c.members[0])
	for q, want := range map[string]int{users: 2 * each * len(c.members), "SHOW ROLE clerk PRIVILEGES": each * len(c.members)} {
		eventually(t, 10*time.Second, fmt.Sprintf("%s gives %d rows", q, want), func() bool { return len(c.run(last, q, nil)) == want })
	}
}

// A commit finds the next leader of the system database, and is made once.
func TestACommandOutlivesTheLeader(t *testing.T) {
	if simulated(t, TestACommandOutlivesTheLeader) {
		return
	}
	c := startCluster(t, "eu", "us", "ap")
	any := c.driver("bolt", c.members[0])
	leader := c.value(any, "SHOW DATABASE system YIELD address, writer WHERE writer RETURN address")
	at := slices.IndexFunc(c.members, func(m *member) bool { return m.cfg.Bolt.Listen == leader })
	d := c.driver("bolt", c.members[(at+1)%3])
	tx := c.begin(d)
	for _, q := range []string{"CREATE USER ada SET PASSWORD 'whatever it is'", "CREATE USER bea SET PASSWORD 'whatever it is'"} {
		if got := c.told(tx, q); got != "" {
			t.Fatal(got)
		}
	}
	c.members[at].stop()
	if err := tx.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(c.run(d, users, nil)); got != "[[ada] [bea]]" {
		t.Errorf("there is %s", got)
	}
}

// A transaction may stay open for long: others must not read the password it sets.
func TestPasswordsAreNotShown(t *testing.T) {
	if simulated(t, TestPasswordsAreNotShown) {
		return
	}
	c := startCluster(t, "here")
	d := c.driver("bolt", c.members[0])
	for _, q := range []string{"CREATE USER ada SET PASSWORD 'secret word'", "CREATE USER ada SET AUTH 'native' {SET PASSWORD 'secret word'}", "ALTER USER neo4j SET PASSWORD 'secret word'", "ALTER CURRENT USER SET PASSWORD FROM '" + testPassword + "' TO 'secret word'"} {
		tx := c.begin(d)
		if got := c.told(tx, q); got != "" {
			t.Fatal(got)
		}
		rows := fmt.Sprint(c.run(d, "SHOW TRANSACTIONS YIELD currentQuery, parameters WHERE NOT currentQuery STARTS WITH 'SHOW'", nil))
		if !strings.Contains(rows, "PASSWORD") || strings.Contains(rows, "secret") || strings.Contains(rows, testPassword) {
			t.Errorf("%s is shown as %s", q, rows)
		}
		if err := tx.Rollback(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// The next read of a session must see what it wrote before a command.
func TestACommandHandsTheBookmarkOn(t *testing.T) {
	if simulated(t, TestACommandHandsTheBookmarkOn) {
		return
	}
	c := startCluster(t, "here")
	s := c.driver("bolt", c.members[0]).NewSession(t.Context(), neo4j.SessionConfig{})
	defer s.Close(t.Context())
	for _, q := range []string{"CREATE (:N)", "CREATE USER ada SET PASSWORD 'whatever it is'"} {
		r, err := s.Run(t.Context(), q, nil)
		if err == nil {
			_, err = r.Consume(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	marks := routing.Bookmarks{}
	for _, text := range neo4j.BookmarksToRawValues(s.LastBookmarks()) {
		if err := marks.Parse(text); err != nil {
			t.Fatal(err)
		}
	}
	if len(marks) != 2 {
		t.Errorf("the session is left with %v, want a position in its own database and one in system", marks)
	}
}
