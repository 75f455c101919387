package workload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"holdfast.internal/jepsen/checker"
)

// Mix returns a Load that runs the workloads concurrently, dividing the call rate by their weights.
func Mix(env *Env, workloads []Workload) Load {
	m := &mixed{}
	for _, w := range workloads {
		weight := float64(max(w.Weight, 1))
		m.parts, m.weight = append(m.parts, part{w.New(env), w.Name, weight}), m.weight+weight
	}
	return m
}

type mixed struct {
	parts  []part
	weight float64 // sum of the parts' weights
}

type part struct {
	Load
	name   string
	weight float64
}

// Setup sets up every part. If several parts require a minimum for the same counter, it returns the highest.
func (m *mixed) Setup(ctx context.Context, options *checker.Options) ([]checker.Minimum, error) {
	if options.Queues == nil {
		options.Queues = map[string]checker.Queue{}
	}
	var all []checker.Minimum
	for _, p := range m.parts {
		minima, err := p.Setup(ctx, options)
		if err != nil {
			return nil, fmt.Errorf("set up workload %s: %w", p.name, err)
		}
		for _, minimum := range minima {
			if i := slices.IndexFunc(all, func(m checker.Minimum) bool { return m.Counter == minimum.Counter }); i >= 0 {
				all[i].Count = max(all[i].Count, minimum.Count)
			} else {
				all = append(all, minimum)
			}
		}
	}
	return all, nil
}

func (m *mixed) Run(ctx context.Context, rate float64) {
	var loads sync.WaitGroup
	for _, p := range m.parts {
		loads.Go(func() { p.Run(ctx, rate*p.weight/m.weight) })
	}
	loads.Wait()
}

func (m *mixed) Drain(ctx context.Context) error  { return m.each(ctx, "drain", Load.Drain) }
func (m *mixed) Remove(ctx context.Context) error { return m.each(ctx, "remove", Load.Remove) }

func (m *mixed) each(ctx context.Context, verb string, do func(Load, context.Context) error) error {
	var loads sync.WaitGroup
	errs := make([]error, len(m.parts))
	for i, p := range m.parts {
		loads.Go(func() {
			if err := do(p.Load, ctx); err != nil {
				errs[i] = fmt.Errorf("%s workload %s: %w", verb, p.name, err)
			}
		})
	}
	loads.Wait()
	return errors.Join(errs...)
}
