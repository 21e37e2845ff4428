// The program of the shared scenarios. It reads lines "ROLE COMMAND key=value..." and prints lines "ROLE EVENT value".
package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"nexusd.io/nexusd"
)

const publishInterval = 5 * time.Millisecond

var errFault = errors.New("a fault")

type role struct {
	name       string
	options    map[string]string
	client     *nexusd.Client
	faultEndMs atomic.Int64
	isClosing  atomic.Bool
	// Held while it publishes.
	publishing sync.Mutex
	values     atomic.Pointer[nexusd.RetainedMap]
	presence   atomic.Pointer[nexusd.Presence]
	// Closed by the command proceed.
	gate chan struct{}
}

func main() {
	roles := map[string]*role{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		if roles[words[0]] == nil {
			roles[words[0]] = newRole(words[0], words[2:])
		}
		go roles[words[0]].run(context.Background(), words[1])
	}
}

func newRole(name string, words []string) *role {
	options := map[string]string{}
	for _, word := range words {
		key, value, _ := strings.Cut(word, "=")
		options[key] = value
	}
	client, err := nexusd.New(nexusd.Config{Address: options["at"], TokenFile: options["token"], ResendUnconfirmed: options["resends"] != ""})
	if err != nil {
		log.Fatal(err)
	}
	return &role{name: name, options: options, client: client, gate: make(chan struct{})}
}

func (r *role) run(ctx context.Context, command string) {
	var err error
	switch topic := r.options["topic"]; command {
	case "listen":
		_, err = r.client.Handle(ctx, topic, r.listen, r.subscribeOptions()...)
	case "work":
		_, err = r.client.Handle(ctx, topic, r.work, r.subscribeOptions()...)
	case "loop":
		err = r.loop(ctx, topic)
	case "respond":
		_, err = r.client.Respond(ctx, topic, r.respond, r.subscribeOptions()...)
	case "request":
		r.print("reply", r.request(ctx, topic))
	case "job":
		r.print("outcome", r.job(ctx, topic))
	case "publish":
		r.publishing.Lock()
		go r.publish(ctx, topic)
	case "close":
		r.isClosing.Store(true)
		r.publishing.Lock()
		err = r.client.Close()
	case "drain":
		err = r.client.Drain(ctx)
	default:
		err = r.runState(ctx, command, topic)
	}
	if err != nil {
		r.print("problem", err)
	}
	r.print("did", command)
}

// runState has the commands for retained messages and present values.
func (r *role) runState(ctx context.Context, command, topic string) error {
	switch command {
	case "get":
		value, found, err := r.client.GetRetained(ctx, topic)
		if found {
			r.print("value", string(value.Payload))
			r.print("holder", value.Holder())
		} else if err == nil {
			r.print("value", "none")
		}
		return err
	case "page":
		limit, _ := strconv.Atoi(r.options["limit"])
		values, err := r.client.ListRetained(ctx, topic, r.options["after"], limit)
		for _, value := range values {
			r.print("listed", value.Topic)
		}
		return err
	case "watch":
		values, err := r.client.WatchRetained(ctx, topic, r.onChange)
		r.values.Store(values)
		return err
	case "show":
		for name, value := range r.values.Load().All() {
			r.print("entry", name+" "+string(value.Payload))
		}
		return nil
	case "live":
		r.print("live", strconv.FormatBool(r.values.Load().IsLive()))
		return nil
	case "follow":
		if values := r.values.Load(); values != nil {
			r.print("ended", fmt.Sprint(values.Wait(ctx)))
		} else {
			r.print("ended", fmt.Sprint(r.presence.Load().Wait(ctx)))
		}
		return nil
	case "announce":
		presence, err := r.client.Announce(ctx, nexusd.Message{Topic: topic, Payload: []byte("first")})
		r.presence.Store(presence)
		return err
	case "update":
		return r.presence.Load().Update(ctx, nexusd.Message{Payload: []byte("second")})
	case "withdraw":
		return r.presence.Load().Withdraw(ctx)
	default:
		return r.runTracked(ctx, command, topic)
	}
}

func (r *role) onChange(change nexusd.Change) {
	line := string(change.Kind) + " " + change.Topic
	if change.Value != nil {
		line += " " + string(change.Value.Payload)
	}
	r.print("change", strings.TrimSpace(line))
}

func (r *role) subscribeOptions() []nexusd.Option {
	options := []nexusd.Option{nexusd.Group(r.options["group"]), nexusd.OnEvent(r.onEvent)}
	if r.options["hasty"] == "" {
		options = append(options, nexusd.AwaitInterest(time.Minute))
	}
	for key, value := range r.options {
		switch number, _ := strconv.Atoi(value); key {
		case "ack":
			options = append(options, nexusd.Acknowledged())
		case "discreet":
			options = append(options, nexusd.SendErrors(false))
		case "durable":
			options = append(options, nexusd.Durable(value))
		case "concurrency":
			options = append(options, nexusd.Concurrency(number))
		case "window":
			options = append(options, nexusd.MaxInFlight(number))
		case "limit":
			options = append(options, nexusd.AckTimeout(time.Duration(number)*time.Millisecond))
		case "allows":
			options = append(options, nexusd.TimeLimit(time.Duration(number)*time.Millisecond))
		case "extends":
			options = append(options, nexusd.AutoExtend(10*time.Minute))
		case "deliveries":
			options = append(options, nexusd.GiveUpAfter(number, r.options["dead"]))
		}
	}
	return options
}

func (r *role) onEvent(event nexusd.Event) {
	if gap, ok := event.(nexusd.Gap); ok && !gap.From.IsZero() && !gap.Until.IsZero() {
		r.print("gap", fmt.Sprintf("%s %s %d %d", gap.Reason, gap.SourceNode, gap.From.UnixMilli(), gap.Until.UnixMilli()))
	}
	if resumed, ok := event.(nexusd.Resumed); ok {
		r.print("resumed", resumed.Address)
	} else if ended, ok := event.(nexusd.Ended); ok {
		r.print("problem", ended.Err)
	} else {
		r.print("problem", fmt.Sprintf("%#v", event))
	}
}

func (r *role) listen(_ context.Context, message *nexusd.Delivery) error {
	r.print("got", fmt.Sprintf("%s %d", message.Payload, time.Now().UnixMilli()))
	return nil
}

func (r *role) loop(ctx context.Context, topic string) error {
	jobs, err := r.client.Subscribe(ctx, topic, r.subscribeOptions()...)
	if err == nil {
		go func() {
			for job, err := jobs.Next(ctx); err == nil; job, err = jobs.Next(ctx) {
				if r.work(ctx, job) == nil {
					job.Ack()
				}
			}
		}()
	}
	return err
}

func (r *role) work(ctx context.Context, message *nexusd.Delivery) error {
	var id, action string
	var ms int64
	if _, err := fmt.Sscan(string(message.Payload), &id, &action, &ms); err != nil {
		return err
	}
	r.print("started", id)
	switch action {
	case "crash":
		os.Exit(1)
	case "throw":
		return errFault
	case "rant":
		return errors.New("\xff" + strings.Repeat("€", 2000))
	case "fail":
		r.faultEndMs.CompareAndSwap(0, time.Now().UnixMilli()+ms)
		if time.Now().UnixMilli() < r.faultEndMs.Load() {
			return errFault
		}
		ms = 0
	case "hang":
		if message.Count > 1 {
			ms = 0
		}
	case "stop":
		<-ctx.Done()
		r.print("stopped", id)
		return nil
	case "postpone":
		if r.faultEndMs.CompareAndSwap(0, 1) {
			message.Postpone(time.Duration(ms) * time.Millisecond)
			return nil
		}
		r.print("attempt", message.Count)
		ms = 0
	case "quit":
		if message.Count == 1 {
			runtime.Goexit()
		}
	case "json":
		return message.JSON(new(any))
	case "extend":
		message.Extend(5 * time.Minute)
	}
	time.Sleep(time.Duration(ms) * time.Millisecond)
	r.print("done", id)
	return nil
}

func (r *role) respond(ctx context.Context, request *nexusd.Delivery) (nexusd.Message, error) {
	if deadline, ok := request.Deadline(); ok && !request.IsAbandoned() {
		r.print("deadline", deadline.UnixMilli())
	}
	return nexusd.Message{Payload: []byte("reply")}, r.work(ctx, request)
}

func (r *role) request(ctx context.Context, topic string) string {
	reply, err := r.client.Request(ctx, nexusd.Message{Topic: topic, Payload: []byte("0 " + r.options["action"] + " 0")})
	switch {
	case errors.Is(err, nexusd.ErrNoResponders):
		return "NO_RESPONDERS " + err.Error()
	case errors.Is(err, nexusd.ErrResponderFailed):
		return "RESPONDER_FAILED " + err.Error()
	case errors.Is(err, nexusd.ErrDenied) && errors.Is(err, nexusd.ErrRefused):
		return "DENIED " + err.Error()
	case err != nil:
		return err.Error()
	default:
		return string(reply.Payload)
	}
}

func (r *role) jobMessage(topic string) nexusd.Message {
	text := strings.ReplaceAll(cmp.Or(r.options["text"], "0,sleep,0"), ",", " ")
	job := nexusd.Message{Topic: topic, Payload: []byte(text)}
	if ms, err := strconv.Atoi(r.options["delay"]); err == nil {
		job = job.WithDelay(time.Duration(ms) * time.Millisecond)
	}
	if ms, err := strconv.ParseInt(r.options["due"], 10, 64); err == nil {
		job = job.WithDeliverAt(time.UnixMilli(ms))
	}
	if id, ok := r.options["id"]; ok {
		job = job.WithDedupID(id)
	}
	if key, ok := r.options["key"]; ok {
		job = job.WithOrderKey(key)
	}
	return job
}

func (r *role) job(ctx context.Context, topic string) string {
	job := r.jobMessage(topic)
	publish, deliver := r.client.Publish, r.client.Deliver
	if r.options["required"] != "" {
		publish, deliver = r.client.PublishJob, r.client.DeliverJob
	}
	var receipt nexusd.DeliveryReceipt
	var err error
	if r.options["awaits"] == "" {
		receipt.Receipt, err = publish(ctx, job)
	} else {
		receipt, err = deliver(ctx, job, time.Minute)
	}
	if receipt.Duplicate {
		r.print("duplicate", receipt.MessageID)
	} else if err == nil {
		r.print("accepted", receipt.MessageID)
	}
	switch {
	case errors.Is(err, nexusd.ErrRefused) && errors.Is(err, nexusd.ErrUnavailable):
		return "TEMPORARY " + err.Error()
	case err != nil:
		return err.Error()
	case receipt.MissedGroups() != nil:
		return "missed " + strings.Join(receipt.MissedGroups(), " ")
	default:
		return fmt.Sprint("copies ", receipt.Copies)
	}
}

func (r *role) publish(ctx context.Context, topic string) {
	enqueued := make(chan nexusd.Pending, 10_000)
	defer close(enqueued)
	go r.confirm(ctx, enqueued)
	start := time.Now()
	for number := 0; !r.isClosing.Load(); number++ {
		time.Sleep(time.Until(start.Add(time.Duration(number) * publishInterval)))
		pending, err := r.client.Enqueue(ctx, nexusd.Message{Topic: topic, Payload: fmt.Appendf(nil, "%s %d", r.name, number)})
		if err != nil {
			r.print("problem", err)
			return
		}
		enqueued <- pending
	}
}

func (r *role) confirm(ctx context.Context, enqueued <-chan nexusd.Pending) {
	defer r.publishing.Unlock()
	number := 0
	for pending := range enqueued {
		if _, err := pending.Wait(ctx); err != nil {
			r.print("problem", err)
		} else {
			r.print("confirmed", number)
		}
		number++
	}
}

func (r *role) print(event string, value any) { fmt.Println(r.name, event, value) }
