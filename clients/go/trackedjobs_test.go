package nexusd_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

func (f fixture) workers() *nexusd.Subscription {
	return must(f.client.Subscribe(f.ctx, f.topic, nexusd.Group("workers"), nexusd.Acknowledged()))
}

func TestTakesTheResultOfAReader(t *testing.T) {
	f := begin(t)
	jobs := f.workers()
	job := must(f.client.Submit(f.ctx, f.message("a").WithKeep(time.Hour)))
	delivery := f.receives(jobs, "a", 1)
	delivery.SetResultJSON(7)
	delivery.Ack()
	result := must(f.client.JobResult(f.ctx, strings.ToUpper(job.ID)))
	if string(result.Payload) != "7" || result.ContentType != "application/json" {
		t.Errorf("the result is %v", result)
	}
	if state := must(f.client.Job(f.ctx, job.ID)); state.KeptUntil.Sub(state.EndedAt) != time.Hour || state.Attempts != 1 {
		t.Errorf("the state is %+v", state)
	}
}

func TestCancelsTheJobOfAReader(t *testing.T) {
	f := begin(t)
	jobs := f.workers()
	job := must(f.client.Submit(f.ctx, f.message("a")))
	delivery := f.receives(jobs, "a", 1)
	must(f.client.Cancel(f.ctx, job.ID))
	f.until(delivery.IsCancelled)
	delivery.Reject()
	err := errorOf(job.Result(f.ctx))
	if failed, ok := errors.AsType[*nexusd.JobFailedError](err); !ok || failed.State.State != nexusd.JobCancelled {
		t.Fatalf("the wait has ended with %v", err)
	}
}

func TestTracksAJobWithCopiedHeadersOnlyIfItIsSubmitted(t *testing.T) {
	f := begin(t)
	jobs := f.workers()
	must(f.client.Submit(f.ctx, f.message("a")))
	first := f.receives(jobs, "a", 1)
	first.Ack()
	f.fails(errorOf(f.client.Job(f.ctx, must(f.client.Publish(f.ctx, first.Message)).MessageID)), "not submitted", nexusd.ErrJobNotFound)
	must(f.client.Job(f.ctx, must(f.client.Submit(f.ctx, first.Message)).ID))
}

func TestEndsAWaitWithItsContextAndWithTheClient(t *testing.T) {
	f := begin(t)
	f.workers()
	job := must(f.client.Submit(f.ctx, f.message("a").WithDelay(time.Hour)))
	f.fails(errorOf(job.Result(f.briefly())), "", context.DeadlineExceeded)
	var last error
	for _, last = range f.client.WatchJob(f.ctx, job.ID) {
		_ = f.client.Close()
	}
	f.fails(last, "", nexusd.ErrClosed)
}
