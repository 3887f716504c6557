package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
)

func main() {
	files, err := render()
	if err != nil {
		log.Fatal(err)
	}
	for name, content := range files {
		if err := os.WriteFile(name, content, 0o644); err != nil {
			log.Fatal(err)
		}
	}
}

// render returns the JSON of each dashboard by file name.
func render() (map[string][]byte, error) {
	files := map[string][]byte{}
	for _, b := range []board{overview(), replication(), commits()} {
		built, err := b.Build()
		if err != nil {
			return nil, fmt.Errorf("build a dashboard: %w", err)
		}
		content, err := json.MarshalIndent(built, "", "  ")
		if err != nil {
			return nil, fmt.Errorf("encode %s: %w", *built.Uid, err)
		}
		files["../grafana/dashboards/"+*built.Uid+".json"] = append(content, '\n')
	}
	return files, nil
}
