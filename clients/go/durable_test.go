package nexusd_test

import (
	"context"
	"errors"
	"testing"

	"nexusd.io/nexusd"
)

func (f fixture) named() *nexusd.Subscription {
	return must(f.client.Subscribe(f.ctx, f.topic, nexusd.Durable(f.topic)))
}

func (f fixture) continuesWith(s *nexusd.Subscription, texts ...string) {
	f.Helper()
	for _, text := range texts {
		if got := must(s.Next(f.ctx)); string(got.Payload) != text {
			f.Fatalf("got %q, want %q", got.Payload, text)
		}
	}
	if err := s.Close(); err != nil {
		f.Fatal(err)
	}
}

func TestNameContinuesAfterWhatNextHasReturned(t *testing.T) {
	f := begin(t)
	first := f.named()
	for _, text := range []string{"a", "b", "c"} {
		must(f.client.Publish(f.ctx, f.message(text)))
	}
	f.continuesWith(first, "a", "b")
	f.continuesWith(f.named(), "c")
}

func TestNameLeavesTheMessageOfAFailedHandlerToTheSuccessor(t *testing.T) {
	f := begin(t)
	handled := make(chan struct{}, 8)
	first := must(f.client.Handle(f.ctx, f.topic, func(context.Context, *nexusd.Delivery) error {
		handled <- struct{}{}
		return errors.New("a fault")
	}, nexusd.Durable(f.topic)))
	must(f.client.Publish(f.ctx, f.message("a")))
	f.until(func() bool { return len(handled) > 0 })
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	f.continuesWith(f.named(), "a")
}

func TestNameMustNotBeEmpty(t *testing.T) {
	f := begin(t)
	f.fails(errorOf(f.client.Subscribe(f.ctx, f.topic, nexusd.Durable(""))), "is empty", nexusd.ErrInvalid)
}
