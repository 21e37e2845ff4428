// The load of scripts/nexusd-compare-clients in Go: load nats|nexusd ADDRESS WARM_UP_S DURATION_S TOPICS.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"

	"nexusd.io/nexusd"
)

const (
	step   = 512
	window = 8192
)

var (
	payload  = make([]byte, 256)
	prefix   = fmt.Sprint("load", os.Getpid())
	received atomic.Int64
	inFlight = make(chan struct{}, window/step)
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func count(data []byte) {
	if received.Add(int64(len(data)/len(payload)))%step == 0 {
		<-inFlight
	}
}

// begin subscribes, and returns the separator of levels and the function that publishes.
func begin(client, address string) (string, func(topic string) error) {
	if client == "nats" {
		subscriber, publisher := must(nats.Connect(address)), must(nats.Connect(address))
		must(subscriber.Subscribe(prefix+".*", func(message *nats.Msg) { count(message.Data) }))
		must(0, subscriber.Flush())
		return ".", func(topic string) error { return publisher.Publish(topic, payload) }
	}
	ctx, config := context.Background(), nexusd.Config{Address: address}
	subscriber, publisher := must(nexusd.New(config)), must(nexusd.New(config))
	must(subscriber.Handle(ctx, prefix+"/+", func(_ context.Context, message *nexusd.Delivery) error {
		count(message.Payload)
		return nil
	}))
	return "/", func(topic string) error {
		_, err := publisher.Enqueue(ctx, nexusd.Message{Topic: topic, Payload: payload})
		return err
	}
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func main() {
	separator, publish := begin(os.Args[1], os.Args[2])
	topics := make([]string, must(strconv.Atoi(os.Args[5])))
	for index := range topics {
		topics[index] = prefix + separator + strconv.Itoa(index)
	}
	go func() {
		for next := 0; ; {
			inFlight <- struct{}{}
			for range step {
				must(0, publish(topics[next]))
				next = (next + 1) % len(topics)
			}
		}
	}()
	time.Sleep(must(time.ParseDuration(os.Args[3] + "s")))
	start, cpu, before := time.Now(), cpuSeconds(), received.Load()
	time.Sleep(must(time.ParseDuration(os.Args[4] + "s")))
	total := received.Load() - before
	fmt.Printf(`{"received": %d, "received_per_second": %f, "client_cpu_seconds": %f}`+"\n",
		total, float64(total)/time.Since(start).Seconds(), cpuSeconds()-cpu)
}
