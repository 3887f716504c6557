package gds

import (
	"fmt"

	"graticule/graph"
)

const modelColumns = "modelName:STRING modelType:STRING modelInfo:MAP creationTime trainConfig:MAP graphSchema:MAP " +
	"loaded:BOOLEAN stored:BOOLEAN published:BOOLEAN"

// modelProcedures serve the catalogs of models and pipelines, through which clients clean up. Nothing can be trained,
// so both are empty.
func modelProcedures() []procedure {
	return append(emptyCatalog("model", modelColumns),
		emptyCatalog("pipeline", "pipelineInfo:MAP pipelineName:STRING pipelineType:STRING creationTime")...)
}

func emptyCatalog(kind, columns string) []procedure {
	const why = " Graticule trains none."
	return []procedure{{
		name: "gds." + kind + ".list", description: "Lists " + kind + "s." + why,
		inputs: kind + "Name = null :: STRING", columns: columns, run: func(*call) error { return nil },
	}, {
		name: "gds." + kind + ".exists", description: "Tells whether a " + kind + " exists." + why,
		inputs: kind + "Name :: STRING", columns: kind + "Name:STRING " + kind + "Type:STRING exists",
		run: func(c *call) error { return c.emit(c.args[0], graph.String("n/a"), graph.False) },
	}, {
		name: "gds." + kind + ".drop", description: "Drops a " + kind + "." + why,
		inputs: kind + "Name :: STRING, failIfMissing = true :: BOOLEAN", columns: columns,
		run: func(c *call) error {
			if c.args[1].IsNull() || c.args[1].IsTrue() {
				return &failure{"java.util.NoSuchElementException", fmt.Sprintf("A %s with name `%s` does not exist.", kind, c.text(0))}
			}
			return nil
		},
	}}
}
