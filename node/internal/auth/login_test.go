package auth

import (
	"testing"
	"testing/synctest"
	"time"
)

// As Neo4j has it: who was locked out has one guess in each lock time, until a good login.
func TestALockoutLastsAsLongAsItsSettingSays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Lockout{limits: lockoutLimits{FailuresMax: 2, LockTime: time.Minute}}
		for step, c := range []struct {
			wait         time.Duration
			fail, locked bool
		}{{0, true, false}, {0, true, true}, {59 * time.Second, false, true}, {time.Second, false, false}, {time.Hour, true, true}} {
			time.Sleep(c.wait)
			if c.fail {
				l.fail("rita")
			}
			if got := l.locked("rita"); got != c.locked {
				t.Errorf("step %d: locked %v, want %v", step, got, c.locked)
			}
		}
		l.reset("rita")
		if l.fail("rita"); l.locked("rita") {
			t.Error("one failure after a good login locks the user out")
		}
	})
	for _, never := range []lockoutLimits{{FailuresMax: -1, LockTime: time.Minute}, {FailuresMax: 1, LockTime: -1}} {
		l := Lockout{limits: never}
		if l.fail("rita"); l.locked("rita") {
			t.Errorf("%+v locks a user out", never)
		}
	}
}
