package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

type step struct {
	Mode, Want string
	Queries    []string
}

var parameters = map[string]any{"home": "shop.eu-west", "run": rand.Text()}

func main() {
	if err := tour(context.Background(), os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
	fmt.Println("shards: Go driver passed")
}

func tour(ctx context.Context, uri, file string) error {
	var steps []step
	content, err := os.ReadFile(file)
	if err = errors.Join(err, json.Unmarshal(content, &steps)); err != nil {
		return err
	}
	driver, err := neo4j.NewDriverWithContext(uri, neo4j.BasicAuth("neo4j", "password123", ""))
	if err != nil {
		return err
	}
	defer func() { _ = driver.Close(ctx) }()
	var bookmarks neo4j.Bookmarks
	for _, s := range steps {
		session := driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "shop", Bookmarks: bookmarks, FetchSize: 2})
		got, err := s.play(ctx, session)
		if e, ok := errors.AsType[*neo4j.Neo4jError](err); ok {
			got, err = e.Code, nil
		}
		bookmarks = session.LastBookmarks()
		if err = errors.Join(err, session.Close(ctx)); err != nil || got != s.Want {
			return fmt.Errorf("%v: got %q, error %v", s, got, err)
		}
	}
	return nil
}

func (s step) play(ctx context.Context, session neo4j.SessionWithContext) (string, error) {
	if s.Mode == "auto" {
		result, err := session.Run(ctx, s.Queries[0], parameters)
		return printed(neo4j.CollectWithContext(ctx, result, err))
	}
	execute := neo4j.ExecuteWrite[string]
	if s.Mode == "read" {
		execute = neo4j.ExecuteRead[string]
	}
	return execute(ctx, session, func(tx neo4j.ManagedTransaction) (got string, err error) {
		for i := 0; i < len(s.Queries) && err == nil; i++ {
			result, failure := tx.Run(ctx, s.Queries[i], parameters)
			got, err = printed(neo4j.CollectWithContext(ctx, result, failure))
		}
		return got, err
	})
}

func printed(records []*neo4j.Record, err error) (string, error) {
	var values []string
	for _, r := range records {
		v := r.Values[0]
		if n, ok := v.(neo4j.Node); ok {
			v = n.Props["id"]
		}
		values = append(values, fmt.Sprint(v))
	}
	return strings.Join(values, " "), err
}
