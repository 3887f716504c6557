package vector

// A minHeap has the nearest candidate first.
type minHeap []candidate

func (a candidate) nearer(b candidate) bool {
	return a.distance < b.distance || a.distance == b.distance && a.node < b.node
}

func (h *minHeap) push(c candidate) {
	s := append(*h, c)
	i := len(s) - 1
	for ; i > 0 && c.nearer(s[(i-1)/2]); i = (i - 1) / 2 {
		s[i] = s[(i-1)/2]
	}
	s[i], *h = c, s
}

func (h *minHeap) pop() candidate {
	first, last := (*h)[0], (*h)[len(*h)-1]
	if *h = (*h)[:len(*h)-1]; len(*h) > 0 {
		h.replaceFirst(last)
	}
	return first
}

func (h minHeap) replaceFirst(c candidate) {
	i := 0
	for child := 1; child < len(h); child = 2*i + 1 {
		if child+1 < len(h) && h[child+1].nearer(h[child]) {
			child++
		}
		if !h[child].nearer(c) {
			break
		}
		h[i], i = h[child], child
	}
	h[i] = c
}

// A shortlist keeps the nearest candidates. They are stored mirrored, which puts the farthest first.
type shortlist struct {
	mirrored minHeap
	limit    int
}

func newShortlist(limit int) shortlist { return shortlist{make(minHeap, 0, min(limit, 1024)), limit} }

func (a candidate) mirror() candidate { return candidate{^a.node, -a.distance} }

func (s *shortlist) full() bool        { return len(s.mirrored) >= s.limit }
func (s *shortlist) farthest() float32 { return -s.mirrored[0].distance }

// admits reports whether a candidate at the distance would improve the list.
func (s *shortlist) admits(distance float32) bool { return !s.full() || distance < s.farthest() }

func (s *shortlist) offer(c candidate) {
	if c = c.mirror(); !s.full() {
		s.mirrored.push(c)
	} else if s.mirrored[0].nearer(c) {
		s.mirrored.replaceFirst(c)
	}
}

// drain empties the list and returns it nearest first.
func (s *shortlist) drain() []candidate {
	out := s.mirrored
	for i := len(out) - 1; i >= 0; i-- {
		out[i] = s.mirrored.pop().mirror()
	}
	return out
}
