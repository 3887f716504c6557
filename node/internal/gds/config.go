package gds

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/google/uuid"

	"graticule/analytics/projection"
	"graticule/graph"
)

// config reads a configuration map. Keys ignore case, and null stands for the default. A getter that meets a mistake
// returns a harmless value; done reports the first mistake, and keys that nobody asked for.
type config struct {
	given *graph.Map
	asked []string
	echo  fields // the values in effect, for the column `configuration`
	err   error
}

func newConfig(v graph.Value) *config {
	c := &config{echo: fields{}}
	if v.Kind() == graph.KindMap {
		c.given = v.AsMap()
	} else if !v.IsNull() {
		c.fail(invalid("Expected a Map but got %s.", projection.TypeName(v)))
	}
	return c
}

func (c *config) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

func (c *config) done() error {
	for _, key := range c.given.Keys() {
		if slices.ContainsFunc(c.asked, func(known string) bool { return strings.EqualFold(known, key) }) {
			continue
		}
		slices.Sort(c.asked)
		return invalid("Unexpected configuration key: %s (expected one of %s)", key, projection.Quote(slices.Compact(c.asked)))
	}
	return c.err
}

func (c *config) get(key string) graph.Value {
	c.asked = append(c.asked, key)
	for i := range c.given.Len() {
		if k, v := c.given.At(i); strings.EqualFold(k, key) {
			return v
		}
	}
	return graph.Null
}

func (c *config) has(key string) bool { return !c.get(key).IsNull() }

// require makes a key mandatory and returns it.
func (c *config) require(key string) string {
	if !c.has(key) {
		c.fail(invalid("No value specified for the mandatory configuration parameter `%s`", key))
	}
	return key
}

// exclusive refuses two keys together.
func (c *config) exclusive(a, b string) {
	if c.has(a) && c.has(b) {
		c.fail(invalid("Invalid parameter combination: %s combined with %s", a, b))
	}
}

// is tells whether v is of one of the kinds, and fails if it is of another that is not null.
func (c *config) is(key string, v graph.Value, want string, kinds ...graph.Kind) bool {
	ok := slices.Contains(kinds, v.Kind())
	if !ok && !v.IsNull() {
		c.fail(invalid("The value of `%s` must be of type `%s` but was `%s`.", key, want, projection.TypeName(v)))
	}
	return ok
}

func (c *config) flag(key string, standard bool) bool {
	if v := c.get(key); c.is(key, v, "Boolean", graph.KindBool) {
		standard = v.AsBool()
	}
	c.echo[key] = standard
	return standard
}

// whole turns a float without a fraction into an integer, for drivers that send all numbers as floats.
func whole(v graph.Value) graph.Value {
	if v.Kind() == graph.KindFloat && v.AsFloat() == math.Trunc(v.AsFloat()) && math.Abs(v.AsFloat()) < 1<<63 {
		return graph.Int(int64(v.AsFloat()))
	}
	return v
}

func (c *config) integer(key string, standard, least, most int) int {
	if v := whole(c.get(key)); c.is(key, v, "Integer", graph.KindInt) {
		if n := int(v.AsInt()); n < least || n > most {
			c.fail(invalid("Value for `%s` was `%d`, but must be within the range [%d, %d].", key, n, least, most))
		} else {
			standard = n
		}
	}
	c.echo[key] = standard
	return standard
}

func (c *config) positive(key string, standard int) int {
	return c.integer(key, standard, 1, math.MaxInt32)
}

// optional is integer for a key that is echoed only if it is given.
func (c *config) optional(key string, standard, least int) int {
	if !c.has(key) {
		return standard
	}
	return c.integer(key, standard, least, math.MaxInt)
}

func (c *config) seed(key string) uint64 { return uint64(c.optional(key, rand.Int(), math.MinInt)) }

// unbounded is the limit of a number that has none.
const unbounded = math.MaxFloat64

func (c *config) number(key string, standard, least, most float64) float64 {
	if v := c.get(key); c.is(key, v, "Float", graph.KindInt, graph.KindFloat) {
		if x := v.Number(); x >= least && x <= most {
			standard = x
		} else {
			c.fail(invalid("Value for `%s` was `%v`, but must be within the range [%v, %v].", key, x, least, most))
		}
	}
	c.echo[key] = standard
	return standard
}

// name returns the name of a property, label or type; "" if there is none.
func (c *config) name(key string) string {
	v := c.get(key)
	if !c.is(key, v, "String", graph.KindString) {
		return ""
	}
	if !graph.ValidName(strings.TrimSpace(v.AsString())) {
		c.fail(invalid("`%s` can not be blank or contain a null byte.", key))
	}
	c.echo[key] = v
	return v.AsString()
}

// nullableName is name for a key that is echoed as null if it is not given.
func (c *config) nullableName(key string) string {
	c.echo[key] = nil
	return c.name(key)
}

// choice returns the index of the chosen option. The first is the default.
func (c *config) choice(key string, options ...string) int {
	at := c.option(key, c.get(key), options)
	c.echo[key] = options[at]
	return at
}

func (c *config) option(key string, v graph.Value, options []string) int {
	if !c.is(key, v, "String", graph.KindString) {
		return 0
	}
	at := slices.Index(options, strings.ToUpper(v.AsString()))
	if at < 0 {
		c.fail(invalid("Value for `%s` was `%s`, but must be one of %s.", key, v.AsString(), projection.Quote(options)))
	}
	return max(at, 0)
}

// items returns the elements of a list, none for null, and any other value alone.
func items(v graph.Value) []graph.Value {
	if v.Kind() == graph.KindList || v.IsNull() {
		return v.AsListOrNil()
	}
	return []graph.Value{v}
}

// names reads a string or a list of strings.
func (c *config) names(key string, standard ...string) []string {
	out := c.namesIn(key, c.get(key), standard...)
	c.echo[key] = out
	return out
}

func (c *config) namesIn(key string, v graph.Value, standard ...string) (out []string) {
	if v.IsNull() {
		return standard
	}
	for _, item := range items(v) {
		if c.is(key, item, "String", graph.KindString) {
			out = append(out, item.AsString())
		}
	}
	return out
}

func nodeID(what string, v graph.Value) (int64, error) {
	switch v = whole(v); {
	case v.Kind() == graph.KindNode:
		return int64(v.NodeID()), nil
	case v.Kind() != graph.KindInt:
		return 0, invalid("Expected a node or a node id for `%s` but got %s.", what, projection.TypeName(v))
	case v.AsInt() < 0:
		return 0, invalid("Negative node ids are not supported for `%s`: %d.", what, v.AsInt())
	}
	return v.AsInt(), nil
}

// node reads a mandatory node or node id.
func (c *config) node(key string) int64 {
	id, err := nodeID(key, c.get(c.require(key)))
	c.fail(err)
	c.echo[key] = id
	return id
}

func (c *config) nodes(key string) (ids []int64) {
	for _, item := range items(c.get(key)) {
		id, err := nodeID(key, item)
		c.fail(err)
		ids = append(ids, id)
	}
	c.echo[key] = ids
	return ids
}

// parameters reads the parameters of a query or filter; nil for none.
func (c *config) parameters() *graph.Map {
	if v := c.get("parameters"); c.is("parameters", v, "Map", graph.KindMap) {
		return v.AsMap()
	}
	return nil
}

// job reads the keys of all jobs. `sudo` does not lift the memory limit, which protects other users.
func (c *config) job(concurrencyKey string) jobOptions {
	o := jobOptions{id: c.name("jobId"), workers: c.positive(concurrencyKey, 4)}
	if o.id == "" {
		o.id = uuid.NewString()
	} else if len(o.id) > nameMax {
		c.fail(invalid("`jobId` can not be longer than %d bytes.", nameMax))
	}
	c.echo["jobId"] = o.id
	c.flag("logProgress", true)
	c.flag("sudo", false)
	return o
}

// writeBack reads the keys of all jobs that write. Batches commit one at a time, whatever writeConcurrency says.
func (c *config) writeBack(o jobOptions) {
	if c.positive("writeConcurrency", o.workers); c.flag("writeToResultStore", false) {
		c.fail(invalid("`writeToResultStore` needs Arrow, which is not supported."))
	}
}
