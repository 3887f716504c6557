package migrate

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"golang.org/x/sync/errgroup"
)

// Numeric ids are a tenth the size of element ids, and as stable within a transaction.
const (
	nodeQuery         = "MATCH (n) RETURN id(n), labels(n), properties(n)"
	relationshipQuery = "MATCH (a)-[r]->(b) RETURN id(a), id(b), type(r), properties(r)"
)

// Rows pass from the reader to the builder in batches.
const (
	batchRows     = 128
	batchesQueued = 4
)

// source is the database that is copied.
type source struct {
	driver    neo4j.DriverWithContext
	database  string          // "" until state has resolved the home database
	bookmarks neo4j.Bookmarks // so that no later read goes to a replica that is further behind
}

// state is what shows that a database has changed. A bookmark names the last committed transaction.
type state struct {
	nodes, relationships int64
	bookmark             string
}

// read runs work in a read transaction without a timeout.
func (s *source) read(ctx context.Context, work func(neo4j.ExplicitTransaction) error) error {
	session := s.driver.NewSession(ctx, neo4j.SessionConfig{
		AccessMode: neo4j.AccessModeRead, DatabaseName: s.database, Bookmarks: s.bookmarks, FetchSize: neo4j.FetchAll,
	})
	closing, abandon := context.WithCancel(ctx)
	defer abandon()
	tx, err := session.BeginTransaction(ctx, neo4j.WithTxTimeout(0))
	if err == nil {
		err = work(tx)
	}
	if err == nil {
		err = tx.Commit(ctx)
	}
	if s.bookmarks = session.LastBookmarks(); err != nil {
		abandon() // or the driver would read the rest of the stream
	}
	return cmp.Or(err, session.Close(closing))
}

func (s *source) state(ctx context.Context) (st state, err error) {
	err = s.read(ctx, func(tx neo4j.ExplicitTransaction) error {
		for pattern, count := range map[string]*int64{"()": &st.nodes, "()-[]->()": &st.relationships} {
			result, err := tx.Run(ctx, "MATCH "+pattern+" RETURN count(*)", nil)
			if err != nil {
				return err
			}
			if result.Next(ctx) {
				*count, _ = result.Record().Values[0].(int64)
			}
			summary, err := result.Consume(ctx)
			if err != nil {
				return err
			}
			if d := summary.Database(); d != nil {
				s.database = d.Name()
			}
		}
		return nil
	})
	st.bookmark = strings.Join(s.bookmarks, " ")
	return st, err
}

// vectorTuning matches options of Neo4j 2026 that tune its own implementation of vector indexes.
var vectorTuning = regexp.MustCompile("`vector\\.(default_search_expansion_factor|quantization\\.type)`: [^,}]*,")

// schema gives the commands that create the constraints and indexes. Every database here has lookup indexes.
func (s *source) schema(ctx context.Context) (commands []string, err error) {
	add := func(row []any) error {
		command, ok := row[1].(string)
		if !ok {
			return fmt.Errorf("the source gives no statement that creates %v", row[0])
		}
		commands = append(commands, vectorTuning.ReplaceAllString(command, ""))
		return nil
	}
	err = s.read(ctx, func(tx neo4j.ExplicitTransaction) error {
		const columns = " RETURN name, createStatement"
		if err := stream(ctx, tx, "SHOW CONSTRAINTS YIELD *"+columns, add); err != nil {
			return err
		}
		return stream(ctx, tx, "SHOW INDEXES YIELD * WHERE owningConstraint IS NULL AND type <> 'LOOKUP'"+columns, add)
	})
	return commands, err
}

// stream gives the rows of a query to each, while another goroutine receives the next ones.
func stream(ctx context.Context, tx neo4j.ExplicitTransaction, query string, each func(row []any) error) error {
	group, ctx := errgroup.WithContext(ctx)
	queue := make(chan [][]any, batchesQueued)
	group.Go(func() error {
		defer close(queue)
		result, err := tx.Run(ctx, query, nil)
		if err != nil {
			return err
		}
		for more := true; more; {
			batch := make([][]any, 0, batchRows)
			for len(batch) < batchRows && result.Next(ctx) {
				batch = append(batch, result.Record().Values)
			}
			more = len(batch) == batchRows
			select {
			case queue <- batch:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return result.Err()
	})
	group.Go(func() error {
		for batch := range queue {
			for _, row := range batch {
				if err := each(row); err != nil {
					return err
				}
			}
		}
		return nil
	})
	return group.Wait()
}
