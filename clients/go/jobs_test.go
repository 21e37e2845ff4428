package nexusd_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

func TestRetriesValidJSONThatDoesNotFitTheType(t *testing.T) {
	f := begin(t)
	dead := must(f.client.Subscribe(f.ctx, "dead/"+f.topic))
	deliveries := make(chan int, 8)
	must(f.client.Handle(f.ctx, f.topic, func(_ context.Context, job *nexusd.Delivery) error {
		deliveries <- job.Count
		return job.JSON(new(int))
	}, nexusd.Acknowledged(), nexusd.GiveUpAfter(3, "dead/"+f.topic)))
	must(f.client.Publish(f.ctx, f.message(`"text"`)))
	f.receives(dead, `"text"`, 0)
	if len(deliveries) != 3 {
		t.Fatalf("given up after %d deliveries, want 3", len(deliveries))
	}
}

func TestFlushReportsAnEnqueuedJobWithoutAGroup(t *testing.T) {
	f := begin(t)
	must(f.client.EnqueueJob(f.ctx, f.message("job")))
	f.fails(f.client.Flush(f.ctx), "group", nexusd.ErrRefused)
}

func TestKeepsAJobAsFailedAfterAnHourByDefault(t *testing.T) {
	f := begin(t)
	dead := must(f.client.Subscribe(f.ctx, "dead/"+f.topic))
	causes := make(chan error, 8)
	must(f.client.Handle(f.ctx, f.topic, func(ctx context.Context, job *nexusd.Delivery) error {
		nexusd.Age(job, time.Hour)
		<-ctx.Done()
		causes <- context.Cause(ctx)
		return nil
	}, nexusd.Acknowledged(), nexusd.DeadLetters("dead/"+f.topic)))
	must(f.client.Publish(f.ctx, f.message("job")))
	headers := must(dead.Next(f.ctx)).Headers
	if !strings.Contains(headers["nexusd-dead-letter-error"], "by default 1h0m0s") || headers["nexusd-dead-letter-deliveries"] != "1" {
		t.Fatalf("the dead letter has the headers %v", headers)
	}
	if cause := <-causes; !errors.Is(cause, nexusd.ErrTimeLimit) {
		t.Fatalf("the context has ended with %v", cause)
	}
}
