package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	longTransactionMin = 15 * time.Second
	longWaitMin        = 2 * time.Second // shorter waits for a lock are ordinary contention
	longListedMax      = 5               // for each server; the archive has the others
)

// transactions names the head of each chain of lock waits, and the oldest of the other long transactions.
func (f *findings) transactions(s *Server) {
	all := slices.Clone(s.Report.Transactions)
	slices.SortStableFunc(all, func(a, b Transaction) int { return cmp.Compare(b.ElapsedMillis, a.ElapsedMillis) })
	waiters := waitersByHead(all)
	terminate := func(t Transaction) string {
		return fmt.Sprintf("Unless it is meant to take this long, run TERMINATE TRANSACTION '%s' at bolt://%s, "+
			"or end it in the console's Activity view.", t.ID, f.row("servers", s.ID).Text("address"))
	}
	listed := 0
	for _, t := range all {
		age := millis(t.ElapsedMillis)
		switch {
		case len(waiters[t.ID]) > 0:
			p := critical(blocking, terminate(t)).on(s.Name).of(t.Database)
			for _, w := range waiters[t.ID] {
				p.Consequences = append(p.Consequences, Problem{
					Kind: blocking, Severity: Warning,
					Text: fmt.Sprintf("%s has waited %v for a lock of %s", w.ID, millis(w.WaitMillis), w.BlockedBy),
				})
			}
			f.add(p, "transaction %s on server %s blocks others: it is %s and %v old", t.ID, s.Name, describe(t), age)
		case t.BlockedBy != "" || strings.HasPrefix(t.Status, "Routed"): // its cause or its other half is listed
		case age >= longTransactionMin && listed < longListedMax:
			listed++
			f.add(warning(longTransaction, terminate(t)).on(s.Name).of(t.Database),
				"transaction %s on server %s is %s and %v old", t.ID, s.Name, describe(t), age)
		}
	}
}

// waitersByHead returns those who have long waited for a lock, by the transaction at the head of their chain.
func waitersByHead(all []Transaction) map[string][]Transaction {
	blockers := map[string]string{}
	for _, t := range all {
		blockers[t.ID] = t.BlockedBy
	}
	waiters := map[string][]Transaction{}
	for _, t := range all {
		if t.BlockedBy == "" || millis(t.WaitMillis) < longWaitMin {
			continue
		}
		head := t.BlockedBy
		for steps := 0; blockers[head] != "" && steps < len(all); steps++ { // the list may have caught a deadlock
			head = blockers[head]
		}
		waiters[head] = append(waiters[head], t)
	}
	return waiters
}

func describe(t Transaction) string {
	if t.Locks > 0 {
		return strings.ToLower(t.Status) + " with locks held"
	}
	return strings.ToLower(t.Status)
}

func millis(n int64) time.Duration {
	return (time.Duration(n) * time.Millisecond).Truncate(time.Second)
}
