package apoc

import (
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// Job is a statement that runs in the background.
type Job struct {
	Name       string
	Statement  string
	Parameters *graph.Map

	// Pause lies between two runs. A job that neither repeats nor counts down runs once.
	Pause     time.Duration
	Repeats   bool
	Countdown bool // it runs again while its first column adds up to more than 0
}

// JobStatus is the state of a job.
type JobStatus struct {
	Job
	Done, Cancelled bool
}

// Scheduler runs the jobs of a server. Each method concerns the database and the user of a call.
type Scheduler interface {
	// Submit starts a job, in place of one with its name.
	Submit(c *exec.ProcedureContext, job Job) error
	// Cancel removes a job and returns its last state, or nil if there is none. A run that has begun goes on.
	Cancel(c *exec.ProcedureContext, name string) (*JobStatus, error)
	// List returns the jobs by name.
	List(c *exec.ProcedureContext) []JobStatus
}

// JobProcedures returns the procedures of apoc.periodic.* that manage background jobs.
func JobProcedures(s Scheduler) []*exec.Procedure {
	const (
		inputs  = "(name :: STRING, statement :: STRING, "
		outputs = ") :: (name :: STRING, delay :: INTEGER, rate :: INTEGER, done :: BOOLEAN, cancelled :: BOOLEAN)"
	)
	starting := func(name, rest, description string, complete func(*call, *Job) error) *exec.Procedure {
		p := typed(procedure("WRITE", "apoc.periodic."+name+inputs+rest+outputs, description, func(c *call) ([][]graph.Value, error) {
			job := Job{Name: c.text("name"), Statement: c.text("statement")}
			_, err := c.Prepare(job.Statement)
			if err == nil {
				err = complete(c, &job)
			}
			if err == nil {
				err = s.Submit(c.ProcedureContext, job)
			}
			return oneRow(JobStatus{Job: job}.row()...), err
		}), "name", "statement", "rate", "delay")
		p.Batches = true // the calling statement must not run twice
		return p
	}
	return []*exec.Procedure{
		starting("submit", "params = {} :: MAP", "Runs a statement once in the background, with the parameters in `params.params`.",
			func(c *call, job *Job) error {
				job.Parameters = mapOption(c.mapping("params"), "params")
				return nil
			}),
		starting("repeat", "rate :: INTEGER, config = {} :: MAP", "Runs a statement in the background, again after each pause of so many seconds.",
			func(c *call, job *Job) (err error) {
				job.Repeats, job.Parameters = true, mapOption(c.mapping("config"), "params")
				job.Pause, err = c.pause("rate", 1)
				return err
			}),
		starting("countdown", "delay :: INTEGER", "Runs a statement in the background until it returns 0, with pauses of so many seconds.",
			func(c *call, job *Job) (err error) {
				job.Countdown = true
				job.Pause, err = c.pause("delay", 0)
				return err
			}),
		procedure("DEFAULT", "apoc.periodic.list("+outputs, "Lists the background jobs of the database on this server.",
			func(c *call) (rows [][]graph.Value, err error) {
				for _, job := range s.List(c.ProcedureContext) {
					rows = append(rows, job.row())
				}
				return rows, nil
			}),
		typed(procedure("DEFAULT", "apoc.periodic.cancel(name :: STRING"+outputs, "Removes a background job; a run that has begun goes on.",
			func(c *call) ([][]graph.Value, error) {
				job, err := s.Cancel(c.ProcedureContext, c.text("name"))
				if job == nil {
					return nil, err
				}
				job.Pause = 0 // as APOC reports it
				return oneRow(job.row()...), nil
			}), "name"),
	}
}

func (c *call) pause(argument string, least int64) (time.Duration, error) {
	const most = 1 << 31
	seconds := c.arg(argument).AsInt()
	if seconds < least || seconds > most {
		return 0, illegal("%s must be between %d and %d seconds", argument, least, int64(most))
	}
	return time.Duration(seconds) * time.Second, nil
}

func (j JobStatus) row() []graph.Value {
	delay, rate := int64(j.Pause/time.Second), int64(0)
	if j.Repeats {
		delay, rate = rate, delay
	}
	return []graph.Value{graph.String(j.Name), graph.Int(delay), graph.Int(rate), graph.Bool(j.Done), graph.Bool(j.Cancelled)}
}
