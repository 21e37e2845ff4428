// The driver of table.py in Go.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nexusd.io/nexusd"
)

const concurrency = 32

// calls has the call of each feature. "retain" stores the value that "get" reads.
type calls map[string]func(payload []byte)

var clients []*nexusd.Client

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func nexusdCalls(ctx context.Context, address string) calls {
	config := nexusd.Config{Address: address}
	web, worker := must(nexusd.New(config)), must(nexusd.New(config))
	clients = append(clients, web, worker)
	started := make(chan struct{}, concurrency)
	workers := []nexusd.Option{nexusd.Group("workers"), nexusd.Acknowledged(), nexusd.Concurrency(concurrency)}
	must(worker.Respond(ctx, "request", func(_ context.Context, request *nexusd.Delivery) (nexusd.Message, error) {
		return nexusd.Message{Payload: request.Payload}, nil
	}, nexusd.Concurrency(concurrency)))
	must(worker.Handle(ctx, "job", func(context.Context, *nexusd.Delivery) error {
		started <- struct{}{}
		return nil
	}, workers...))
	must(worker.Handle(ctx, "tracked", func(_ context.Context, job *nexusd.Delivery) error {
		job.SetResult([]byte("done"), "")
		return nil
	}, workers...))
	return calls{
		"publish": func(payload []byte) { must(web.Publish(ctx, nexusd.Message{Topic: "publish", Payload: payload})) },
		"request": func(payload []byte) { must(web.Request(ctx, nexusd.Message{Topic: "request", Payload: payload})) },
		"job": func(payload []byte) {
			must(web.Publish(ctx, nexusd.Message{Topic: "job", Payload: payload}))
			<-started
		},
		"tracked": func(payload []byte) {
			must(must(web.Submit(ctx, nexusd.Message{Topic: "tracked", Payload: payload})).Result(ctx))
		},
		"retain": func(payload []byte) {
			must(web.Publish(ctx, nexusd.Message{Topic: "value", Payload: payload, Retain: true}))
		},
		"get": func([]byte) {
			if _, isFound, err := web.GetRetained(ctx, "value"); !must(isFound, err) {
				log.Fatal("the retained value is missing")
			}
		},
	}
}

func natsCalls(ctx context.Context, url string) calls {
	web, worker := must(nats.Connect(url)), must(nats.Connect(url))
	streams := must(jetstream.New(web))
	values := must(streams.KeyValue(ctx, "values"))
	started := make(chan struct{}, concurrency)
	must(worker.Subscribe("request", func(request *nats.Msg) { must(0, request.Respond(request.Data)) }))
	must(must(must(jetstream.New(worker)).Consumer(ctx, "jobs", "workers")).Consume(func(job jetstream.Msg) {
		started <- struct{}{}
		must(0, job.Ack())
	}))
	return calls{
		"publish": func(payload []byte) {
			must(0, web.Publish("publish", payload))
			must(0, web.Flush())
		},
		"request": func(payload []byte) { must(web.Request("request", payload, time.Minute)) },
		"job": func(payload []byte) {
			must(streams.Publish(ctx, "job", payload))
			<-started
		},
		"retain": func(payload []byte) { must(values.Put(ctx, "value", payload)) },
		"get":    func([]byte) { must(values.Get(ctx, "value")) },
	}
}

func measure(call func(), inFlight int, seconds float64) {
	series := make([][]time.Duration, inFlight)
	start := time.Now()
	var running sync.WaitGroup
	for index := range series {
		running.Go(func() {
			for len(series[index]) == 0 || time.Since(start).Seconds() < seconds {
				began := time.Now()
				call()
				series[index] = append(series[index], time.Since(began))
			}
		})
	}
	running.Wait()
	elapsed := time.Since(start)
	times := slices.Concat(series...)
	slices.Sort(times)
	fmt.Println(float64(len(times))/elapsed.Seconds(), 1000*times[len(times)/2].Seconds())
}

func main() {
	systems := map[string]calls{}
	for {
		var url, feature string
		var size, inFlight int
		var seconds float64
		if _, err := fmt.Scanln(&url, &feature, &size, &inFlight, &seconds); err != nil {
			break
		}
		if systems[url] == nil {
			if address, isOwn := strings.CutPrefix(url, "nexusd://"); isOwn {
				systems[url] = nexusdCalls(context.Background(), address)
			} else {
				systems[url] = natsCalls(context.Background(), url)
			}
		}
		payload := bytes.Repeat([]byte("x"), size)
		if feature == "get" {
			systems[url]["retain"](payload)
		}
		if call := systems[url][feature]; call != nil {
			measure(func() { call(payload) }, inFlight, seconds)
		} else {
			fmt.Println()
		}
	}
	for _, client := range clients {
		_ = client.Close()
	}
}
