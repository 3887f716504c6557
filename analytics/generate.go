package analytics

// DegreeDistribution says how Generate spreads relationships over their sources.
type DegreeDistribution uint8

// The distributions.
const (
	UniformDegrees DegreeDistribution = iota
	BinomialDegrees
	PowerLawDegrees
)

// GenerateConfig configures Generate.
type GenerateConfig struct {
	Nodes, AverageDegree int
	Distribution         DegreeDistribution
	SelfLoops            bool
	Weighted             bool // with one property, uniform between MinWeight and MaxWeight
	MinWeight, MaxWeight float64
	Seed                 uint64
}

// Generate draws Nodes × AverageDegree relationships with uniformly random targets. Some may be parallel.
func Generate(j *Job, cfg GenerateConfig) Edges {
	n, count := cfg.Nodes, cfg.Nodes*cfg.AverageDegree
	if n == 1 && !cfg.SelfLoops {
		count = 0
	}
	e := Edges{Sources: make([]Node, count), Targets: make([]Node, count)}
	if cfg.Weighted {
		e.Properties = [][]float64{make([]float64, count)}
	}
	j.Expect(count)
	j.each(count, 8*nodeGrain, func(_, lo, hi int) {
		r := newRandom(cfg.Seed, uint64(lo))
		for i := lo; i < hi; i++ {
			source := i / cfg.AverageDegree
			switch cfg.Distribution {
			case BinomialDegrees:
				source = r.below(n)
			case PowerLawDegrees: // the cube gives an exponent of 2.5
				x := r.float()
				source = int(x * x * x * float64(n))
			}
			target := r.below(n)
			for target == source && !cfg.SelfLoops {
				target = r.below(n)
			}
			e.Sources[i], e.Targets[i] = Node(source), Node(target)
			if cfg.Weighted {
				e.Properties[0][i] = cfg.MinWeight + r.float()*(cfg.MaxWeight-cfg.MinWeight)
			}
		}
		j.Advance(hi - lo)
	})
	return e
}
