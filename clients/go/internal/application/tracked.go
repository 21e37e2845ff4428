package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"nexusd.io/nexusd"
)

// runTracked has the commands for tracked jobs. The option job has an id, and for result several with commas.
func (r *role) runTracked(ctx context.Context, command, topic string) error {
	switch id := r.options["job"]; command {
	case "submit":
		return r.submit(ctx, topic)
	case "perform":
		_, err := r.client.Handle(ctx, topic, r.perform, r.subscribeOptions()...)
		return err
	case "proceed":
		close(r.gate)
	case "state":
		r.onState(r.client.Job(ctx, id))
	case "cancel":
		r.onState(r.client.Cancel(ctx, id))
	case "track":
		for state, err := range r.client.WatchJob(ctx, id) {
			r.onState(state, err)
		}
	case "result":
		var waits sync.WaitGroup
		for one := range strings.SplitSeq(id, ",") {
			waits.Go(func() { r.onResult(r.client.JobResult(ctx, one)) })
		}
		waits.Wait()
	default:
		return fmt.Errorf("the command %q is unknown", command)
	}
	return nil
}

func (r *role) submit(ctx context.Context, topic string) error {
	message := r.jobMessage(topic)
	if group := r.options["group"]; group != "" {
		message = message.WithKeepGroup(group)
	}
	count, _ := strconv.Atoi(cmp.Or(r.options["count"], "1"))
	for range count {
		job, err := r.client.Submit(ctx, message)
		if err != nil {
			return err
		}
		r.print("submitted", job.ID)
		if r.options["waits"] != "" {
			r.onResult(job.Result(ctx))
		}
	}
	return nil
}

// perform handles a job "NAME ACTION BYTES". Its result has that many bytes.
func (r *role) perform(ctx context.Context, job *nexusd.Delivery) error {
	var name, action string
	var size int
	if _, err := fmt.Sscan(string(job.Payload), &name, &action, &size); err != nil {
		return err
	}
	r.print("started", name)
	switch action {
	case "throw":
		return errFault
	case "odd":
		job.SetResultJSON(make(chan int))
		return nil
	case "gate":
		for step := range 1000 {
			job.Progress([]int{step + 1})
		}
		job.Progress(strings.Repeat("x", 1025))
		job.Progress(strings.Repeat("x", 1025))
		<-r.gate
	case "obey":
		<-ctx.Done()
		r.print("stopped", name)
		return ctx.Err()
	case "finish":
		<-ctx.Done()
		r.print("stopped", name)
		<-r.gate
	}
	job.SetResult([]byte(strings.Repeat("x", size)), "")
	if action == "ack" {
		job.Ack()
	}
	r.print("done", name)
	return nil
}

func (r *role) onState(job nexusd.JobState, err error) {
	if err != nil {
		r.print("state", describe(err))
		return
	}
	text := string(job.State)
	if job.Stopping {
		text += " stopping"
	}
	if job.Progress != nil {
		text += " " + string(job.Progress.Payload) + " " + job.Progress.ContentType
	}
	if job.Result != nil {
		text += fmt.Sprint(" ", len(job.Result.Payload))
	}
	r.print("state", text)
}

func (r *role) onResult(result nexusd.JobOutput, err error) {
	if err != nil {
		r.print("result", describe(err))
	} else {
		r.print("result", strings.Count(string(result.Payload), "x"))
	}
}

func describe(err error) string {
	if failed, ok := errors.AsType[*nexusd.JobFailedError](err); ok {
		return strings.TrimSpace(fmt.Sprint(failed.State.State, " ", failed.State.Error))
	}
	if errors.Is(err, nexusd.ErrJobNotFound) {
		return "NOT_FOUND"
	}
	return err.Error()
}
