package nexusd_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

func TestDeliversAllPropertiesAndKeepsARetainedMessage(t *testing.T) {
	f := begin(t)
	sent := nexusd.Message{
		Topic: f.topic, Payload: []byte("ä"), ContentType: "text/plain", CorrelationID: "7", Headers: map[string]string{"a": "b"},
		Retain: true, TTL: time.Hour,
	}
	receipt := must(f.client.Publish(f.ctx, sent))
	got := f.receives(must(f.client.Subscribe(f.ctx, "go/none", nexusd.Also(f.topic), nexusd.Retained())), "ä", 0)
	if !reflect.DeepEqual(got.Message, sent) || got.ID != receipt.MessageID || got.Time().Year() < 2020 {
		t.Errorf("got %+v, want %+v with %+v", got, sent, receipt)
	}
}

func TestRefusesWrongArguments(t *testing.T) {
	f := begin(t)
	f.fails(errorOf(f.client.Publish(f.ctx, nexusd.Message{Topic: "\xff"})), "UTF-8", nexusd.ErrInvalid)
	f.fails(errorOf(f.client.Publish(f.ctx, nexusd.Message{Headers: map[string]string{"a": "\xff"}})), "header", nexusd.ErrInvalid)
	f.fails(errorOf(f.client.Publish(f.ctx, nexusd.Message{TTL: 60})), "60ns", nexusd.ErrInvalid)
	f.fails(errorOf(f.client.Subscribe(f.ctx, f.topic, nexusd.GiveUpAfter(3, ""))), "Acknowledged()", nexusd.ErrInvalid)
	f.fails(errorOf(f.client.Handle(f.ctx, f.topic, nil)), "nil", nexusd.ErrInvalid)
	f.fails(errorOf(f.client.Subscribe(f.ctx, "a/#/b")), "a/#/b", nexusd.ErrRefused)
	for _, address := range []string{"http://localhost:5672", "localhost", "a:1,", "a:70000"} {
		f.fails(errorOf(nexusd.New(nexusd.Config{Address: address})), "host:port", nexusd.ErrInvalid)
	}
	for _, config := range []nexusd.Config{{Token: "s3cret\x01"}, {TokenFile: "s3cret"}} {
		if _, err := nexusd.New(config); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("got %v, want an error without the secret", err)
		}
	}
}

func TestFailsOnlyWhatTheDaemonRefuses(t *testing.T) {
	f := begin(t)
	pending := []nexusd.Pending{must(f.client.Enqueue(f.ctx, nexusd.Message{Topic: "wild/#"}))}
	for _, size := range []int{1, 4_500_000, 1, 9_000_000, 1} {
		pending = append(pending, must(f.client.Enqueue(f.ctx, nexusd.Message{Topic: f.topic, Payload: make([]byte, size)})))
	}
	f.fails(f.client.Flush(f.ctx), "wildcard", nexusd.ErrRefused)
	for i := 0; i < len(pending); i += 2 {
		f.fails(errorOf(pending[i].Wait(f.ctx)), "", nexusd.ErrRefused)
		must(pending[i+1].Wait(f.ctx))
	}
	must(0, f.client.Close())
}

func TestEndsCallsWithoutADaemon(t *testing.T) {
	f := begin(t)
	address := f.relay(true).address
	client := f.connect(nexusd.Config{Address: address, Timeout: 200 * time.Millisecond})
	f.fails(errorOf(client.Publish(f.ctx, f.message(""))), address, nexusd.ErrUnavailable)
	f.fails(errorOf(client.Subscribe(f.ctx, f.topic)), address, nexusd.ErrUnavailable)
	f.fails(errorOf(client.Request(f.briefly(), f.message(""))), address, nexusd.ErrUnavailable, context.DeadlineExceeded)
	must(0, client.Close())
	f.fails(errorOf(client.Publish(f.ctx, f.message(""))), "", nexusd.ErrClosed)
	f.fails(errorOf(client.Subscribe(f.ctx, f.topic)), "", nexusd.ErrClosed)
	f.fails(errorOf(client.Request(f.ctx, f.message(""))), "", nexusd.ErrClosed)
}

func TestBoundsTheOutboxAndWithdrawsACancelledPublish(t *testing.T) {
	f := begin(t)
	r := f.relay(true)
	subscription := must(f.client.Subscribe(f.ctx, f.topic))
	client := f.connect(nexusd.Config{Address: r.address, MaxOutboxMessages: 3})
	must(client.Enqueue(f.ctx, f.message("first")))
	ctx, cancel := context.WithTimeout(f.ctx, 10*time.Millisecond)
	defer cancel()
	f.fails(errorOf(client.Publish(ctx, f.message("cancelled"))), "", nexusd.ErrUnavailable, context.DeadlineExceeded)
	last := must(client.Enqueue(f.ctx, f.message("last")))
	full := f.connect(nexusd.Config{Address: r.address, MaxOutboxBytes: 1, FailWhenOutboxFull: true})
	must(full.Enqueue(f.ctx, f.message("alone")))
	f.fails(errorOf(full.Enqueue(f.ctx, f.message("surplus"))), "MaxOutboxBytes", nexusd.ErrOutboxFull)
	f.fails(full.Shutdown(ctx), r.address, nexusd.ErrClosed)
	r.cut(false)
	f.receives(subscription, "first", 0)
	if got, want := must(last.Wait(f.ctx)).MessageID, f.receives(subscription, "last", 0).ID; got != want {
		t.Errorf("got the receipt of %s, want that of %s", got, want)
	}
}

func TestNamesOrResendsAMessageWithoutAnAnswer(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	pending := f.holdOne(r, f.connect(nexusd.Config{Address: r.address}))
	r.cut(false)
	f.fails(errorOf(pending.Wait(f.ctx)), r.address, nexusd.ErrUnconfirmed)
	pending = f.holdOne(r, f.connect(nexusd.Config{Address: r.address, ResendUnconfirmed: true}))
	r.cut(false)
	must(pending.Wait(f.ctx))
}

func TestLeavesNoGoroutineWhenClosedAtASilentDaemon(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	before := runtime.NumGoroutine()
	client := f.connect(nexusd.Config{Address: r.address})
	subscription := must(client.Subscribe(f.ctx, f.topic+"/jobs", nexusd.Acknowledged()))
	f.fails(errorOf(client.Request(f.ctx, f.message(""))), f.topic, nexusd.ErrNoResponders)
	f.holdOne(r, client)
	f.fails(client.Shutdown(f.briefly()), "closed", nexusd.ErrUnconfirmed)
	f.fails(errorOf(subscription.Next(f.ctx)), "", nexusd.ErrClosed)
	// One of the relay still reads from the daemon.
	f.until(func() bool { return runtime.NumGoroutine() <= before+1 })
}

func TestResumesAtTheNextAddress(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	var events []nexusd.Event
	direct := os.Getenv("NEXUSD_ADDRESS")
	client := f.connect(nexusd.Config{Address: r.address + "," + direct})
	subscription := must(client.Subscribe(f.ctx, f.topic, nexusd.OnEvent(func(event nexusd.Event) { events = append(events, event) })))
	for number := range 4000 {
		if number == 2000 {
			must(0, f.client.Flush(f.ctx))
			r.cut(true)
		}
		must(f.client.Enqueue(f.ctx, f.message(strconv.Itoa(number))))
	}
	for number := range 4000 {
		f.receives(subscription, strconv.Itoa(number), 0)
	}
	if !reflect.DeepEqual(events, []nexusd.Event{nexusd.Resumed{Address: direct}}) {
		t.Errorf("got the events %v, want one resume", events)
	}
}

func TestConnectsWithACertificateATokenOrASocket(t *testing.T) {
	f := begin(t)
	encryption := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost"}
	encryption.RootCAs.AppendCertsFromPEM(must(os.ReadFile(file("ca.crt"))))
	encryption.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(file("app.crt"), file("app.key")))}
	saved := t.TempDir() + "/token"
	must(0, os.WriteFile(saved, []byte("\xff\xfef\x00i\x00r\x00s\x00t\x00\r\x00\n\x00"), 0o600))
	for _, config := range []nexusd.Config{{TLS: encryption}, {TokenFile: saved}, {Address: "unix:" + file("nexusd.sock")}} {
		must(f.connect(config).Publish(f.ctx, f.message("")))
	}
	unknown := f.connect(nexusd.Config{Token: "unknown"})
	f.fails(errorOf(unknown.Publish(f.ctx, f.message(""))), "", nexusd.ErrDenied, nexusd.ErrRefused)
	f.fails(errorOf(unknown.Subscribe(f.ctx, f.topic)), "", nexusd.ErrDenied)
	f.fails(errorOf(unknown.Request(f.ctx, f.message(""))), "", nexusd.ErrDenied)
	distrusting := f.connect(nexusd.Config{TLS: &tls.Config{}})
	f.until(func() bool {
		return strings.Contains(errorOf(distrusting.Publish(f.briefly(), f.message(""))).Error(), "certificate")
	})
}

func TestWaitsForAJobFromNextWhenClosing(t *testing.T) {
	f := begin(t)
	jobs := must(f.client.Subscribe(f.ctx, f.topic, nexusd.Group("g"), nexusd.Acknowledged()))
	must(f.client.Publish(f.ctx, f.message("a")))
	f.receives(jobs, "a", 1).RejectAfter(0)
	job := f.receives(jobs, "a", 2)
	must(f.client.Publish(f.ctx, f.message("b")))
	closed := make(chan error)
	go func() { closed <- jobs.Close() }()
	f.fails(errorOf(jobs.Next(f.ctx)), "", nexusd.ErrClosed)
	job.Ack()
	must(0, <-closed)
	f.receives(must(f.client.Subscribe(f.ctx, f.topic, nexusd.Group("g"), nexusd.Acknowledged())), "b", 1).Ack()
}

func TestSurvivesAPanicAndCancelsAHandlerThatOutlastsClosing(t *testing.T) {
	f := begin(t)
	progress := make(chan error, 2)
	jobs := must(f.client.Handle(f.ctx, f.topic, func(ctx context.Context, job *nexusd.Delivery) error {
		if job.Count == 1 {
			panic("a fault")
		}
		progress <- nil
		<-ctx.Done()
		progress <- ctx.Err()
		return ctx.Err()
	}, nexusd.Acknowledged()))
	must(f.client.Publish(f.ctx, f.message("")))
	<-progress
	f.fails(jobs.Shutdown(f.briefly()), "still running", context.DeadlineExceeded)
	f.fails(<-progress, "", context.Canceled)
	must(0, jobs.Wait(f.ctx))
}

func TestAnswersFurtherRequestsWhileAReplyIsUnconfirmedAndClosesAfterIt(t *testing.T) {
	f := begin(t)
	r := f.relay(false)
	client := f.connect(nexusd.Config{Address: r.address})
	topic := f.topic + "/requests"
	responder := must(client.Respond(f.ctx, topic, func(context.Context, *nexusd.Delivery) (nexusd.Message, error) {
		return nexusd.Message{}, nil
	}))
	f.holdOne(r, client)
	for range 3 {
		must(f.client.Publish(f.ctx, nexusd.Message{Topic: topic, Headers: map[string]string{"reply-to": f.topic}}))
	}
	f.until(func() bool { return client.Statistics().Pending == 4 })
	r.cut(false)
	must(0, responder.Close())
	if pending := client.Statistics().Pending; pending != 0 {
		t.Errorf("%d messages have no outcome", pending)
	}
}

func TestEndsEachRequestWithItsReason(t *testing.T) {
	f := begin(t)
	must(f.client.Respond(f.ctx, f.topic, func(ctx context.Context, request *nexusd.Delivery) (nexusd.Message, error) {
		switch text := string(request.Payload); text {
		case "refused":
			return nexusd.Message{Payload: make([]byte, 4_500_000)}, nil
		case "panic":
			panic("a fault")
		case "äää":
			return nexusd.Message{}, errors.New("x" + strings.Repeat(text, 1000))
		case "silent":
			<-ctx.Done()
		}
		return nexusd.Message{Payload: request.Payload}, nil
	}))
	if reply := must(f.client.Request(f.ctx, f.message("echo"))); string(reply.Payload) != "echo" {
		t.Errorf("got the reply %q", reply.Payload)
	}
	for _, text := range []string{"refused", "panic", "äää"} {
		f.fails(errorOf(f.client.Request(f.ctx, f.message(text))), text, nexusd.ErrResponderFailed)
	}
	ctx, cancel := context.WithTimeout(f.ctx, time.Second)
	defer cancel()
	f.fails(errorOf(f.client.Request(ctx, f.message("silent"))), f.topic, nexusd.ErrNoReply, context.DeadlineExceeded)
}
