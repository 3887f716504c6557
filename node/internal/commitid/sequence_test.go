package commitid

import "testing"

func TestARepeatedStartDoesNotRepeatNumbers(t *testing.T) {
	seen := map[uint64]bool{}
	for range 10 {
		var s Sequence
		s.Start(7)
		for range 100 {
			n := s.Next(0)
			if seen[n] || n>>countBits != 7 {
				t.Fatalf("number %x is repeated, or not of start 7", n)
			}
			seen[n] = true
		}
	}
}

func TestNumbersExceedWhatTheDatabaseHolds(t *testing.T) {
	var s Sequence
	s.Start(1)
	const applied = 9 << countBits
	first := s.Next(applied)
	if second := s.Next(0); first <= applied || second != first+1 {
		t.Errorf("numbers %x and %x after %x was applied", first, second, uint64(applied))
	}
}
