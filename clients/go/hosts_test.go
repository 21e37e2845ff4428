package nexusd_test

import (
	"context"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

type writerFunc func(line string)

func (w writerFunc) Write(line []byte) (int, error) {
	w(string(line))
	return len(line), nil
}

func TestLetsALoggerCallTheClient(t *testing.T) {
	f := begin(t)
	lines := must(f.client.Subscribe(f.ctx, f.topic))
	var client *nexusd.Client
	publishing := writerFunc(func(line string) { _, _ = client.Publish(f.ctx, f.message(line)) })
	client = must(nexusd.New(nexusd.Config{Logger: slog.New(slog.NewTextHandler(publishing, nil))}))
	defer client.Close()
	must(client.Enqueue(f.ctx, nexusd.Message{Topic: "wild/#"}))
	f.until(func() bool { return strings.Contains(string(must(lines.Next(f.ctx)).Payload), "wildcard") })
	f.fails(client.Flush(f.ctx), "wildcard", nexusd.ErrRefused, nexusd.ErrInvalid)
}

func TestLetsAHandlerCloseItsClient(t *testing.T) {
	f := begin(t)
	client, closed := f.connect(nexusd.Config{}), make(chan error, 1)
	jobs := must(client.Handle(f.ctx, f.topic, func(context.Context, *nexusd.Delivery) error {
		closed <- client.Close()
		return nil
	}, nexusd.Acknowledged()))
	must(f.client.Publish(f.ctx, f.message("job")))
	if err := <-closed; err != nil {
		t.Error(err)
	}
	if err := jobs.Wait(f.ctx); err != nil {
		t.Error(err)
	}
}

func TestHasDeliveredAReportWhenItsCallReturns(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	dead := must(f.client.Subscribe(f.ctx, "dead/"+f.topic))
	worker := f.connect(nexusd.Config{Address: r.address})
	jobs := must(worker.Subscribe(f.ctx, f.topic, nexusd.Acknowledged(), nexusd.DeadLetters("dead/"+f.topic)))
	must(f.client.Publish(f.ctx, f.message("job")))
	must(jobs.Next(f.ctx)).GiveUp()
	// As the end of the process would.
	r.cut(true)
	f.receives(dead, "job", 0)
}

func TestDrainsForNext(t *testing.T) {
	f := begin(t)
	numbers, drained := must(f.client.Subscribe(f.ctx, f.topic)), make(chan error)
	for number := range 100 {
		must(f.client.Publish(f.ctx, f.message(strconv.Itoa(number))))
	}
	go func() { drained <- numbers.Drain(f.ctx) }()
	f.until(func() bool { return must(f.client.Publish(f.ctx, f.message("late"))).Receivers == 0 })
	for number := range 100 {
		f.receives(numbers, strconv.Itoa(number), 0)
	}
	f.until(func() bool { return errorOf(numbers.Next(f.ctx)) != nil })
	if err := <-drained; err != nil {
		t.Error(err)
	}
}

func TestFollowsTheConnectionOfAnIdleClient(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	client := f.connect(nexusd.Config{Address: r.address})
	f.until(func() bool { return client.Connection().Connected })
	r.cut(true)
	f.until(func() bool { return strings.Contains(client.Connection().Reason, r.address) })
}

func TestCountsMessagesAndReturnsReceipts(t *testing.T) {
	f := begin(t)
	must(f.client.Handle(f.ctx, f.topic, func(context.Context, *nexusd.Delivery) error { return nil }, nexusd.Acknowledged()))
	nodes := must(f.client.Deliver(f.ctx, f.message(""), time.Minute)).Nodes
	if len(nodes) != 1 || nodes[0].Outcome != nexusd.NodeDelivered || nodes[0].Subscribers != 1 {
		t.Errorf("got %+v", nodes)
	}
	must(f.client.Publish(f.ctx, nexusd.Message{Topic: "go/other"}))
	f.fails(errorOf(f.client.Publish(f.ctx, nexusd.Message{})), "topic", nexusd.ErrInvalid)
	want := nexusd.Statistics{Published: 3, Confirmed: 2, Failed: 1, Received: 1, Connections: 1}
	if got := f.client.Statistics(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestContinuesATraceInTheHandler(t *testing.T) {
	type key struct{}
	f := begin(t)
	client := f.connect(nexusd.Config{
		InjectTrace: func(ctx context.Context, headers map[string]string) { headers["trace"], _ = ctx.Value(key{}).(string) },
		ExtractTrace: func(ctx context.Context, headers map[string]string) context.Context {
			return context.WithValue(ctx, key{}, headers["trace"])
		},
	})
	must(client.Respond(f.ctx, f.topic, func(ctx context.Context, _ *nexusd.Delivery) (nexusd.Message, error) {
		return nexusd.Message{Payload: []byte(ctx.Value(key{}).(string))}, nil
	}))
	if reply := must(client.Request(context.WithValue(f.ctx, key{}, "abc"), f.message(""))); string(reply.Payload) != "abc" {
		t.Errorf("got %q", reply.Payload)
	}
}

func TestTellsAnAbandonedRequestByItsDeadline(t *testing.T) {
	for text, want := range map[string]bool{"1000": true, "": false, "soon": false, "-1": false, "99999999999999": false} {
		request := nexusd.Delivery{Message: nexusd.Message{Headers: map[string]string{"reply-deadline": text}}}
		if request.IsAbandoned() != want {
			t.Errorf("want %v for %q", want, text)
		}
	}
}

func TestLeavesOutRequestsThatExpireBeforeAResponderIsFree(t *testing.T) {
	f := begin(t)
	started, gate := make(chan string, 3), make(chan struct{})
	must(f.client.Respond(f.ctx, f.topic, func(_ context.Context, request *nexusd.Delivery) (nexusd.Message, error) {
		started <- string(request.Payload)
		<-gate
		return nexusd.Message{}, nil
	}, nexusd.Acknowledged()))
	go func() { _, _ = f.client.Request(f.ctx, f.message("first")) }()
	<-started
	abandoned := f.message("abandoned")
	abandoned.TTL = time.Millisecond
	go func() { _, _ = f.client.Request(f.ctx, abandoned) }()
	f.until(func() bool { return f.client.Statistics().Confirmed == 2 })
	time.Sleep(10 * abandoned.TTL)
	close(gate)
	must(f.client.Request(f.ctx, f.message("last")))
	if got := <-started; got != "last" {
		t.Errorf("got %q", got)
	}
}
