package cost

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// writer writes one statement. All nodes have the properties id, rank, kind and name, and all relationships w.
type writer struct {
	*rand.Rand
	names int
	steps int // relationships that patterns may still have
	// ends is set where duplicate rows make no difference, so that walks may be too long to enumerate.
	ends bool
}

type node struct{ name, label string }

// path is a pattern with its conditions.
type path struct {
	text  string
	where []string
	last  node
	name  string // of the path; "" for none
}

func (p path) String() string {
	text := p.text
	if p.name != "" {
		text = p.name + " = " + text
	}
	if len(p.where) == 0 {
		return text
	}
	return text + " WHERE " + strings.Join(p.where, " AND ")
}

// Statement returns the statement with a number. Its rows are determined, and it changes nothing.
func Statement(seed, number uint64) string {
	w := &writer{Rand: rand.New(rand.NewPCG(seed, number)), steps: 3}
	w.ends = w.chance(40)
	switch n := w.IntN(100); {
	case n < 5:
		return w.feed()
	case n < 15:
		return w.page()
	case n < 20:
		return w.twoEnds()
	}
	return w.walk()
}

func (w *writer) chance(percent int) bool      { return w.IntN(100) < percent }
func (w *writer) one(choices ...string) string { return choices[w.IntN(len(choices))] }

func (w *writer) name(prefix string) string {
	w.names++
	return fmt.Sprint(prefix, w.names)
}

func (w *writer) node(label string) node { return node{w.name("n"), label} }

func (w *writer) anyNode() node {
	return w.node(w.one("Person", "Person", "Post", "Post", "Tag", "City"))
}

func (n node) String() string { return "(" + n.name + ":" + n.label + ")" }

// id is often that of a hub.
func (w *writer) id(n node) int {
	if w.chance(25) {
		return w.IntN(3)
	}
	return w.IntN(sizes[n.label])
}

// selective writes a condition that few nodes meet.
func (w *writer) selective(n node) string {
	id := w.id(n)
	return strings.ReplaceAll(w.one(
		fmt.Sprintf("@.id = %d", id), fmt.Sprintf("@.id = %d", id), fmt.Sprintf("@.name = 'n%d'", id),
		fmt.Sprintf("@.id IN [%d, %d, %d]", id, w.id(n), w.id(n)), fmt.Sprintf("%d <= @.rank < %d", id/2, id/2+3),
		fmt.Sprintf("(@.id = %d OR @.rank = %d)", id, w.id(n)/2), fmt.Sprintf("@.name STARTS WITH 'n%d'", 10+id),
	), "@", n.name)
}

// broad writes a condition that many nodes meet.
func (w *writer) broad(n node) string {
	return n.name + w.one(".kind = 3", ".kind <> 2", ".kind IN [1, 2]", ".rank > 10", ".id % 2 = 0", ".name ENDS WITH '7'")
}

// step writes a relationship from a node and returns the label of the other end.
func (w *writer) step(from node, p *path) (text, label string) {
	w.steps--
	for {
		r, forward := relations[w.IntN(len(relations))], w.chance(50)
		left, right, here, there := "-", "->", r.from, r.to
		if !forward {
			left, right, here, there = "<-", "-", r.to, r.from
		}
		if here != from.label {
			continue
		}
		if here == there && w.chance(25) {
			left, right = "-", "-"
		}
		switch {
		case here == there && w.chance(55):
			return w.repeated(left, r.name, right, p), there
		case w.chance(10):
			name := w.name("r")
			p.where = append(p.where, name+w.one(".w = 7", ".w < 5", ".w > 20"))
			return left + "[" + name + ":" + r.name + "]" + right, there
		}
		return left + "[:" + r.name + "]" + right, there
	}
}

// repeated writes a relationship of variable length.
func (w *writer) repeated(left, typ, right string, p *path) string {
	least, most := w.IntN(2), w.one("1", "2", "2")
	switch {
	case typ != "KNOWS":
		least, most = w.IntN(3), w.one("2", "4", "")
	case w.ends && w.steps >= 1:
		least, most = w.IntN(3), w.one("3", "4", "6")
		w.steps--
	}
	if w.chance(15) {
		x, y := w.name("x"), w.name("y")
		where := w.one(y+".kind <> 2", x+".rank < "+y+".rank", y+":Person OR "+y+".kind > 1")
		return fmt.Sprintf("((%s)%s[:%s]%s(%s) WHERE %s){%d,%s}", x, left, typ, right, y, where, least, most)
	}
	if p.name == "" && w.chance(40) {
		p.name = w.name("p")
		if w.chance(60) {
			p.where = append(p.where, fmt.Sprintf(w.one(
				"all(e IN nodes(%s) WHERE e.kind <> 5)", "none(e IN relationships(%s) WHERE e.w < 10)",
				"all(e IN relationships(%s) WHERE e.w > 30)"), p.name))
		}
	}
	return fmt.Sprintf("%s[:%s]%s{%d,%s}", left, typ, right, least, most)
}

// extend adds up to n relationships to a path.
func (w *writer) extend(p path, n int) path {
	for first := true; first || n > 0 && w.steps > 0; first, n = false, n-1 {
		text, label := w.step(p.last, &p)
		p.last = w.node(label)
		p.text += text + p.last.String()
		switch {
		case w.chance(12):
			p.where = append(p.where, w.selective(p.last))
		case w.chance(20):
			p.where = append(p.where, w.broad(p.last))
		}
	}
	return p
}

// from writes a path that begins at a bound node.
func (w *writer) from(n node, steps int) path {
	return w.extend(path{text: "(" + n.name + ")", last: n}, steps)
}

// walk writes a statement that goes through the graph clause by clause.
func (w *writer) walk() string {
	start := w.anyNode()
	p := path{text: start.String(), last: start, where: []string{w.selective(start)}}
	if w.chance(15) {
		p.where, w.steps, w.ends = []string{w.broad(start)}, 1+w.IntN(2), false
	}
	p = w.extend(p, 1+w.IntN(3))
	text := "MATCH " + p.String()
	for w.steps > 0 && w.chance(60) {
		at := p.last
		next := w.from(at, 1+w.IntN(2))
		both := start.name + ", " + at.name
		switch w.IntN(9) {
		case 0:
			text, p = text+" OPTIONAL MATCH "+next.String(), next
		case 1:
			text, p = text+" WITH DISTINCT "+both+" MATCH "+next.String(), next
		case 2:
			text += " WITH DISTINCT " + both + " WHERE " + w.one("", "NOT ") + "EXISTS { MATCH " + next.String() + " }"
			p.name = ""
		case 3:
			text += fmt.Sprintf(" CALL (%s) { MATCH %s RETURN DISTINCT %s ORDER BY %[3]s.id LIMIT 3 }", at.name, next, next.last.name)
			p = path{last: next.last}
		case 4: // what was found becomes a list that another pattern is checked against
			list, other := w.name("l"), w.node(at.label)
			member := w.one("", ".id")
			p = w.extend(path{text: other.String(), last: other, where: []string{other.name + member + " IN " + list}}, 1)
			p.where = append(p.where, w.one(w.selective(p.last), w.broad(p.last)))
			text += fmt.Sprintf(" WITH collect(DISTINCT %s%s) AS %s MATCH %s", at.name, member, list, p)
			start = other
		case 5: // a cycle
			if next.last.label == start.label {
				next.where = append(next.where, next.last.name+" = "+start.name)
			}
			text, p = text+" MATCH "+next.String(), next
		case 6:
			text += fmt.Sprintf(" WITH DISTINCT %s ORDER BY %s.id, %s.id LIMIT 20 MATCH %s", both, at.name, start.name, next)
			p = next
		default:
			text, p = text+" MATCH "+next.String(), next
		}
	}
	return text + " " + w.result(start, p)
}

func (w *writer) result(start node, p path) string {
	results := []string{
		"RETURN count(DISTINCT @)", "RETURN DISTINCT @.id AS id ORDER BY id LIMIT 10", "RETURN min(@.rank), max(@.name)",
		"RETURN #.id AS id, count(DISTINCT @) AS n ORDER BY n DESC, id LIMIT 10",
		"WITH DISTINCT @ RETURN @.kind AS kind, count(*) AS n ORDER BY kind",
	}
	if p.name != "" {
		least := "WITH @, min(length(" + p.name + ")) AS d RETURN d, count(*) ORDER BY d"
		results = append(results, least, least)
	}
	if !w.ends {
		results = append(results, "RETURN count(*)", "RETURN @.kind AS kind, count(*), sum(#.rank) ORDER BY kind",
			"RETURN @.rank AS rank, #.id AS id ORDER BY rank DESC, id LIMIT 10",
			"RETURN @.id AS id, count(*) AS n ORDER BY n DESC, id LIMIT 10",
			"WITH @ LIMIT 25 RETURN count(*)")
	}
	return strings.NewReplacer("@", p.last.name, "#", start.name).Replace(w.one(results...))
}

// page writes the first rows in the order of an index.
func (w *writer) page() string {
	w.ends, w.steps = false, 1
	n := w.node(w.one("Person", "Post"))
	p, order := w.from(n, 1), w.one("", " DESC")
	first := "MATCH " + n.String() + " WHERE " + n.name + w.one(".rank > 5", ".rank IS NOT NULL", ".rank < 1500") + " "
	match := w.one("", "OPTIONAL ") + "MATCH " + p.String()
	return first + strings.NewReplacer("@", p.last.name, "#", n.name).Replace(w.one(
		match+" RETURN #.rank AS rank, count(@) ORDER BY rank"+order+" LIMIT 10",
		match+" WITH #, count(@) AS n RETURN #.rank AS rank, #.id AS id, n ORDER BY rank"+order+", id LIMIT 10",
		match+" RETURN DISTINCT #.rank AS rank ORDER BY rank"+order+" SKIP 5 LIMIT 10",
		match+" WITH DISTINCT # RETURN #.rank AS rank ORDER BY rank"+order+" LIMIT 10",
		"RETURN #.rank AS rank, #.id AS id, COUNT { MATCH "+p.String()+" } AS n ORDER BY rank"+order+", id LIMIT 10",
		"AND EXISTS { MATCH "+p.String()+" } RETURN #.rank AS rank ORDER BY rank"+order+" LIMIT 10",
	))
}

// feed writes look-ups behind the node that has all posts.
func (w *writer) feed() string {
	const has = "(f)-[:HAS]->(n:Post {id: i})"
	return fmt.Sprintf("MATCH (f:Feed) %sUNWIND range(%d, %d) AS i ", w.one("", "WITH collect(f)[0] AS f "), w.IntN(100), 100+w.IntN(200)) +
		w.one("MERGE "+has, "MATCH "+has, "OPTIONAL MATCH "+has, "CALL (f, i) { MATCH "+has+" RETURN n }",
			"MATCH (f)-[:HAS]->(n:Post) WHERE n.rank = i", "MATCH (f)-[:HAS]->(:Post)-[:BY]->(n:Person {id: i + 100})",
			"MATCH (f)-[:HAS*1..2]->(n:Post {id: i})", "WITH i AS n WHERE EXISTS { (:Feed)-[:HAS]->(:Post {id: n}) }") +
		" RETURN count(n)"
}

// twoEnds writes a question about the paths between two people.
func (w *writer) twoEnds() string {
	a, b := node{"a", "Person"}, node{"b", "Person"}
	arrow, most := w.one("-", "->"), 3+w.IntN(4)
	walk := fmt.Sprintf("(a)-[:KNOWS*..%d]%s(b)", most, arrow)
	return fmt.Sprintf("MATCH %s, %s WHERE a.id = %d AND %s AND a <> b ", a, b, w.id(a), w.selective(b)) + w.one(
		"MATCH p = shortestPath("+walk+") RETURN count(p), sum(length(p))",
		"MATCH p = allShortestPaths("+walk+") RETURN count(p)",
		"MATCH p = SHORTEST 2 (a)-[:KNOWS]"+arrow+"{1,4}(b) RETURN count(p), sum(length(p))",
		"AND EXISTS { "+walk+" } RETURN count(*)",
		"MATCH p = "+walk+" RETURN b.id AS id, min(length(p)) ORDER BY id",
		"MATCH (a)-[:KNOWS]-(x)-[:KNOWS]-(b) RETURN count(DISTINCT x)",
		"MATCH (a)-[:KNOWS*1..3]"+arrow+"(b) RETURN count(*)",
	)
}
