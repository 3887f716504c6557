package archiver

import "testing"

func TestWhichStatusIsShown(t *testing.T) {
	heard := func(r Report) Status { return Status{Report: r, Heard: true} }
	bestFirst := []struct {
		name   string
		status Status // as server "a" has it
	}{
		{"its own success", heard(Report{Server: "a", Started: true})},
		{"another one's success", heard(Report{Server: "b", Started: true})},
		{"its own failure", heard(Report{Server: "a", Started: true, Error: "refused"})},
		{"another one's failure", heard(Report{Server: "b", Started: true, Error: "refused"})},
		{"a failure at the first attempt", heard(Report{Server: "b", Error: "refused"})},
		{"an uploader that has only read", heard(Report{Server: "a", Started: true, Untried: true})},
		{"an uploader that has not tried yet", heard(Report{Server: "a"})},
		{"the success of one that has fallen silent", Status{Report: Report{Server: "a", Started: true}}},
		{"no report", Status{}},
	}
	for i, better := range bestFirst {
		if rankStatus("a", better.status) <= 0 {
			t.Errorf("%s is never shown", better.name)
		}
		for _, worse := range bestFirst[i+1:] {
			if rankStatus("a", better.status) <= rankStatus("a", worse.status) {
				t.Errorf("%s does not outrank %s", better.name, worse.name)
			}
		}
	}
}
