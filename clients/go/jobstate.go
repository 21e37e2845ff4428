package nexusd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	pb "nexusd.io/nexusd/internal/generated"
)

// JobStage says how far a tracked job has come.
type JobStage string

// An operator can retry a job in JobFailed. JobDone, JobCancelled, JobDeleted and JobExpired are final. JobUnknown stands
// for a state that only a newer client knows.
const (
	JobDelayed   JobStage = "delayed"
	JobWaiting   JobStage = "waiting"
	JobRunning   JobStage = "running"
	JobFailed    JobStage = "failed"
	JobDone      JobStage = "done"
	JobCancelled JobStage = "cancelled"
	JobDeleted   JobStage = "deleted"
	JobExpired   JobStage = "expired"
	JobUnknown   JobStage = "unknown"
)

var jobStages = map[pb.JobStage]JobStage{
	pb.JobStage_JOB_DELAYED:   JobDelayed,
	pb.JobStage_JOB_WAITING:   JobWaiting,
	pb.JobStage_JOB_RUNNING:   JobRunning,
	pb.JobStage_JOB_FAILED:    JobFailed,
	pb.JobStage_JOB_DONE:      JobDone,
	pb.JobStage_JOB_CANCELLED: JobCancelled,
	pb.JobStage_JOB_DELETED:   JobDeleted,
	pb.JobStage_JOB_EXPIRED:   JobExpired,
}

// JobOutput is the result or the progress of a job.
type JobOutput struct {
	Payload     []byte
	ContentType string
}

// JSON decodes the payload into a value.
func (o JobOutput) JSON(value any) error { return json.Unmarshal(o.Payload, value) }

// JobState is a tracked job at one moment. A time is zero where it does not apply.
type JobState struct {
	ID    string
	State JobStage
	Topic string
	// Group has the form name/filter.
	Group string
	// Attempts counts those that have begun, a running one included.
	Attempts int
	// Error says why the last unsuccessful attempt has failed.
	Error string
	// Stopping says that the job is cancelled while a handler may be running. If that returns nil, the job is done.
	Stopping bool
	// Progress is nil unless a running handler has stated one, and Result is nil unless the job is done.
	Progress, Result *JobOutput

	PublishedAt, DueAt, StartedAt, EndedAt, KeptUntil time.Time
}

// JobFailedError says that a tracked job has no result: its state is failed, cancelled, expired or deleted.
type JobFailedError struct{ State JobState }

func (e *JobFailedError) Error() string {
	text := fmt.Sprintf("nexusd: job %s has no result, because its state is %s", e.State.ID, e.State.State)
	if e.State.Error != "" {
		text += ": " + e.State.Error
	}
	return text
}

// isLast reports whether a job leaves a watch with this state.
func isLast(job *pb.TrackedJob) bool {
	return job.State == pb.JobStage_JOB_NOT_FOUND || (job.State >= pb.JobStage_JOB_FAILED && job.State <= pb.JobStage_JOB_EXPIRED)
}

func jobStateOf(job *pb.TrackedJob) JobState {
	at := func(ms int64) time.Time {
		if ms == 0 {
			return time.Time{}
		}
		return time.UnixMilli(ms)
	}
	state := JobState{
		ID: job.Id, State: cmp.Or(jobStages[job.State], JobUnknown), Topic: job.Topic, Group: job.Group,
		Attempts: int(job.Attempts), Error: job.Error, Stopping: job.Stopping,
		PublishedAt: at(job.PublishedMs), DueAt: at(job.DueMs), StartedAt: at(job.StartedMs), EndedAt: at(job.EndedMs), KeptUntil: at(job.KeptUntilMs),
	}
	if job.Progress != nil {
		state.Progress = jobOutputOf(job.Progress)
	}
	if job.State == pb.JobStage_JOB_DONE {
		state.Result = jobOutputOf(job.Result)
	}
	return state
}

// jobOutputOf copies the payload, since several watchers may share it.
func jobOutputOf(output *pb.JobOutput) *JobOutput {
	return &JobOutput{bytes.Clone(output.GetPayload()), output.GetContentType()}
}
