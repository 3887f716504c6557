package analytics

// queue is a 4-ary min-heap of nodes. A node may be pushed again with a lower key; callers skip the stale entry.
type queue []queued

type queued struct {
	key  float64
	node Node
}

func (q *queue) push(node Node, key float64) {
	h := append(*q, queued{})
	i := len(h) - 1
	for ; i > 0 && key < h[(i-1)/4].key; i = (i - 1) / 4 {
		h[i] = h[(i-1)/4]
	}
	h[i], *q = queued{key, node}, h
}

func (q *queue) pop() Node {
	h := *q
	n := len(h) - 1
	top, last, i := h[0].node, h[n], 0
	for first := 1; first < n; first = 4*i + 1 {
		least := first
		for child := first + 1; child < min(first+4, n); child++ {
			if h[child].key < h[least].key {
				least = child
			}
		}
		if last.key <= h[least].key {
			break
		}
		h[i], i = h[least], least
	}
	h[i], *q = last, h[:n]
	return top
}
