package apoc

import (
	"io"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// loading are apoc.load.json*.
func loading() []*exec.Procedure {
	const rest = "path =  :: STRING, config = {} :: MAP) :: "
	return []*exec.Procedure{
		streaming("READ", "apoc.load.json(urlOrKeyOrBinary :: ANY, "+rest+"(value :: MAP)",
			"Reads JSON from a file or an address: a row for each object, also of a list of objects.", loadJSONMaps),
		streaming("DEFAULT", "apoc.load.jsonParams(urlOrKeyOrBinary :: ANY, headers :: MAP, payload :: STRING, "+rest+"(value :: MAP)",
			"Is apoc.load.json with the headers, method and body of the HTTP request.", loadJSONMaps),
		streaming("READ", "apoc.load.jsonArray(url :: ANY, "+rest+"(value :: ANY)",
			"Reads JSON from a file or an address: a row for each object of a list, one row for anything else.",
			func(c *call, emit func(graph.Value) error) error { return c.loadJSON(c.arg("url"), emit, emit) }),
	}
}

func loadJSONMaps(c *call, emit func(graph.Value) error) error {
	element := func(v graph.Value) error {
		if v.Kind() != graph.KindMap && !v.IsNull() {
			return &failure{"java.lang.ClassCastException", "a list of objects holds a " + metaType(v) + "; use apoc.load.jsonArray"}
		}
		return emit(v)
	}
	return c.loadJSON(c.arg("urlOrKeyOrBinary"), element, func(v graph.Value) error {
		switch v.Kind() {
		case graph.KindMap:
			return emit(v)
		case graph.KindList:
			return emit(graph.MapOf(params("result", v)))
		}
		return emit(graph.MapOf(nil))
	})
}

// loadJSON takes what lies at the path in each value of the input. A list that begins with an object goes to element,
// piece by piece; an empty list is dropped; anything else goes to other.
func (c *call) loadJSON(source graph.Value, element, other func(graph.Value) error) error {
	config := c.mapping("config")
	var pathOptions []string
	if v := option(config, "pathOptions"); !v.IsNull() {
		pathOptions = append([]string{}, texts(v)...)
	}
	var stopped error // not by the input
	read := func(in io.Reader) error {
		return eachJSON(c.Functions(), in, func(v graph.Value) error {
			if path := c.text("path"); strings.TrimSpace(path) != "" {
				if v, stopped = jsonPath(v, path, pathOptions); stopped != nil {
					return stopped
				}
			}
			if l := v.AsListOrNil(); v.Kind() == graph.KindList && (len(l) == 0 || l[0].Kind() == graph.KindMap) {
				stopped = listed(l)(element)
			} else {
				stopped = other(v)
			}
			return stopped
		})
	}
	var err error
	if text := strings.TrimSpace(textOr(source, "")); strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
		err = read(strings.NewReader(text))
	} else {
		err = c.readInput(source, requestOf(c.mapping("headers"), c.arg("payload")), read)
	}
	if stopped != nil {
		return stopped
	}
	if err = inputFailure(err); unreadable(err) && !truth(config, "failOnError", true) {
		return nil
	}
	return err
}

// textOf gives a value as text.
func textOf(v graph.Value) string { return fn.ToText(v) }
