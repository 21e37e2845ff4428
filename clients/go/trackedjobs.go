package nexusd

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	defaultKeep = 24 * time.Hour
	// No job has a longer id. One that is far longer would end the stream of all watches.
	maxJobIDBytes = 64
)

// Job is a tracked job that was submitted. Its ID serves any process of the same principal.
type Job struct {
	ID      string
	Receipt Receipt

	client *Client
}

// Result is [Client.JobResult] for this job.
func (j *Job) Result(ctx context.Context) (JobOutput, error) { return j.client.JobResult(ctx, j.ID) }

// Submit publishes a tracked job. Its outcome is kept for a day after its end, unless the message is [Message.WithKeep].
func (c *Client) Submit(ctx context.Context, message Message) (*Job, error) {
	if !message.setsOption(keepHeader) {
		message = message.WithKeep(defaultKeep)
	}
	receipt, err := c.PublishJob(ctx, message)
	if err != nil {
		return nil, err
	}
	return &Job{ID: receipt.MessageID, Receipt: receipt, client: c}, nil
}

// Job returns the state of a tracked job, or [ErrJobNotFound].
func (c *Client) Job(ctx context.Context, id string) (JobState, error) {
	return c.askAboutJob(ctx, "GetJob", id)
}

// Cancel cancels a tracked job. It returns the state: [JobCancelled], one with Stopping, or the one in which the job had ended.
func (c *Client) Cancel(ctx context.Context, id string) (JobState, error) {
	return c.askAboutJob(ctx, "CancelJob", id)
}

// WatchJob yields the present state of a tracked job and its changes, until the job has ended or failed. A slow reader
// gets only the latest state. An error, such as [ErrJobNotFound] or that of the context, is the last element. Unless the
// context has a deadline, [Config.Timeout] limits the wait for the first state.
func (c *Client) WatchJob(ctx context.Context, id string) iter.Seq2[JobState, error] {
	return func(yield func(JobState, error) bool) {
		if err := c.watchJob(ctx, id, func(state JobState) bool { return yield(state, nil) }); err != nil {
			yield(JobState{}, err)
		}
	}
}

// JobResult waits for the result of a tracked job. If the job ends without one, the error is a [*JobFailedError].
// The other errors are those of [Client.WatchJob].
func (c *Client) JobResult(ctx context.Context, id string) (JobOutput, error) {
	var last JobState
	for state, err := range c.WatchJob(ctx, id) {
		if err != nil {
			return JobOutput{}, err
		}
		last = state
	}
	if last.Result == nil {
		return JobOutput{}, &JobFailedError{last}
	}
	return *last.Result, nil
}

func (c *Client) watchJob(ctx context.Context, id string, onState func(JobState) bool) error {
	id, err := checkedJobID(id)
	if err != nil {
		return err
	}
	w, err := c.watches.add(id)
	if err != nil {
		return err
	}
	defer c.watches.remove(w)
	first := ctx
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		first, cancel = context.WithTimeout(ctx, c.config.Timeout)
		defer cancel()
	}
	job, err := c.watches.next(first, w)
	if err == context.DeadlineExceeded {
		return fmt.Errorf("%w: %w before a state of job %s came; %s, or a server that may have the job is out of reach",
			ErrUnavailable, err, id, c.connector.explain())
	}
	for ; err == nil; job, err = c.watches.next(ctx, w) {
		if job.State == pb.JobStage_JOB_NOT_FOUND {
			return jobNotFound(id)
		}
		if !onState(jobStateOf(job)) || isLast(job) {
			return nil
		}
	}
	return err
}

func (c *Client) askAboutJob(ctx context.Context, method, id string) (JobState, error) {
	id, err := checkedJobID(id)
	if err != nil {
		return JobState{}, err
	}
	call := &standingCall{connector: c.connector, method: method, request: &pb.JobRequest{Id: id}, isSingle: true}
	call.errorOf = func(end ending) error {
		if end.code == codes.NotFound {
			return jobNotFound(id)
		}
		return jobRefusal(end)
	}
	if err := call.start(ctx, c.connector.life); err != nil {
		return JobState{}, err
	}
	var job pb.TrackedJob
	if err := proto.Unmarshal(call.answer, &job); err != nil {
		return JobState{}, errMalformed
	}
	return jobStateOf(&job), nil
}

func checkedJobID(id string) (string, error) {
	if len(id) > maxJobIDBytes || !utf8.ValidString(id) {
		return "", jobNotFound(id)
	}
	return strings.ToLower(id), nil
}

func jobNotFound(id string) error {
	return fmt.Errorf("%w: %.64q was not submitted, or by another principal, or its outcome has expired", ErrJobNotFound, id)
}

func jobRefusal(end ending) error {
	if end.code == codes.Unimplemented {
		return fmt.Errorf("%w: the daemon is too old for tracked jobs (Unimplemented); upgrade it", ErrRefused)
	}
	return end.err()
}
