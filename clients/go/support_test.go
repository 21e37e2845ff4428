package nexusd_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"nexusd.io/nexusd"
)

// fixture has what a test with a daemon needs. GoClientIT names that in NEXUSD_ADDRESS and NEXUSD_TEST_FILES.
type fixture struct {
	*testing.T
	ctx    context.Context
	topic  string
	client *nexusd.Client
}

func begin(t *testing.T) fixture {
	if os.Getenv("NEXUSD_TEST_FILES") == "" {
		t.Skip("it needs the daemon of GoClientIT")
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	f := fixture{T: t, ctx: ctx, topic: "go/" + rand.Text()}
	f.client = f.connect(nexusd.Config{})
	return f
}

func file(name string) string { return filepath.Join(os.Getenv("NEXUSD_TEST_FILES"), name) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (f fixture) connect(config nexusd.Config) *nexusd.Client {
	config.Logger = slog.New(slog.DiscardHandler)
	client := must(nexusd.New(config))
	f.Cleanup(func() { _ = client.Shutdown(f.briefly()) })
	return client
}

func (f fixture) briefly() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	time.AfterFunc(time.Second, cancel)
	return ctx
}

func (f fixture) message(text string) nexusd.Message {
	return nexusd.Message{Topic: f.topic, Payload: []byte(text)}
}

func errorOf[T any](_ T, err error) error { return err }

func (f fixture) fails(err error, text string, reasons ...error) {
	f.Helper()
	for _, reason := range reasons {
		if !errors.Is(err, reason) || !strings.Contains(err.Error(), text) {
			f.Errorf("got %v, want %v with %q", err, reason, text)
		}
	}
}

func (f fixture) receives(s *nexusd.Subscription, text string, count int) *nexusd.Delivery {
	f.Helper()
	got := must(s.Next(f.ctx))
	if string(got.Payload) != text || got.Count != count {
		f.Fatalf("got %q in delivery %d, want %q in %d", got.Payload, got.Count, text, count)
	}
	return got
}

func (f fixture) until(condition func() bool) {
	f.Helper()
	for !condition() {
		if f.ctx.Err() != nil {
			f.Fatal("the condition does not hold in time")
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// relay is a port that leads to the daemon. It can hold back what clients send, and cut their connections.
type relay struct {
	address string

	mu                    sync.Mutex
	connections           []net.Conn
	isRefusing, isHolding bool
	held                  []byte
}

func (f fixture) relay(isRefusing bool) *relay {
	server := must(net.Listen("tcp", "127.0.0.1:0"))
	r := &relay{address: server.Addr().String(), isRefusing: isRefusing}
	f.Cleanup(func() {
		server.Close()
		r.cut(true)
	})
	go func() {
		for client, err := server.Accept(); err == nil; client, err = server.Accept() {
			r.connect(client)
		}
	}()
	return r
}

func (r *relay) connect(client net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isRefusing {
		client.Close()
		return
	}
	daemon := must(net.Dial("tcp", os.Getenv("NEXUSD_ADDRESS")))
	r.connections = append(r.connections, client, daemon)
	go io.Copy(client, daemon)
	go io.Copy(gate{r, daemon}, client)
}

func (r *relay) cut(isRefusing bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, connection := range r.connections {
		connection.Close()
	}
	r.connections, r.held, r.isHolding, r.isRefusing = nil, nil, false, isRefusing
}

// holdOne enqueues a message that is sent and does not reach the daemon.
func (f fixture) holdOne(r *relay, client *nexusd.Client) nexusd.Pending {
	must(client.Publish(f.ctx, nexusd.Message{Topic: "go/other"}))
	r.mu.Lock()
	r.isHolding = true
	r.mu.Unlock()
	pending := must(client.Enqueue(f.ctx, f.message("in doubt")))
	f.until(func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return bytes.Contains(r.held, []byte("in doubt"))
	})
	return pending
}

type gate struct {
	relay  *relay
	daemon net.Conn
}

func (g gate) Write(data []byte) (int, error) {
	g.relay.mu.Lock()
	isHolding := g.relay.isHolding
	if isHolding {
		g.relay.held = append(g.relay.held, data...)
	}
	g.relay.mu.Unlock()
	if isHolding {
		return len(data), nil
	}
	return g.daemon.Write(data)
}
