package nexusd

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"

	pb "nexusd.io/nexusd/internal/generated"
)

// The id of a present value has this letter at the place of the variant of a UUID.
const (
	presentMarkAt = 19
	presentMark   = 'e'
)

// Holder returns the name of the client that holds this present value. It is empty for another message.
func (d *Delivery) Holder() string {
	if len(d.ID) > presentMarkAt && d.ID[presentMarkAt] == presentMark {
		return d.Headers["nexusd-holder"]
	}
	return ""
}

// Presence is a retained message that lasts as long as its client is connected. It is no lock: several clients can hold
// one topic, and the newest value wins. All goroutines may use it.
type Presence struct {
	client                  *Client
	topic, holder, holderID string
	// Full while the value is being changed.
	turn chan struct{}

	mu   sync.Mutex
	held *standingCall
}

// Announce sets a present value, and returns when the daemon has it. The context limits only this call.
func (c *Client) Announce(ctx context.Context, value Message) (*Presence, error) {
	// Without a name of the host, the client id alone names the holder.
	host, _ := os.Hostname()
	p := &Presence{
		client: c, topic: value.Topic, holder: cmp.Or(c.config.ClientID, "go") + "@" + host, holderID: rand.Text(),
		turn: make(chan struct{}, 1),
	}
	if err := p.Update(ctx, value); err != nil {
		return nil, err
	}
	go func() {
		if err := p.Wait(context.Background()); err != nil {
			c.config.Logger.Warn("nexusd: a present value has ended", "topic", p.topic, "error", err)
		}
	}()
	return p, nil
}

// Update replaces the value. Its Topic may be empty. After a failure the earlier value stays.
func (p *Presence) Update(ctx context.Context, value Message) error {
	switch {
	case value.Topic != "" && value.Topic != p.topic:
		return invalid("Topic is %q; a new value must have the topic %q", value.Topic, p.topic)
	case len(value.Payload) == 0:
		return invalid("Payload is empty; a present value needs a payload")
	case value.TTL != 0 || value.CorrelationID != "":
		return invalid("a present value has no TTL and no CorrelationID; remove them")
	}
	request := p.request()
	request.Payload, request.ContentType, request.Headers = slices.Clone(value.Payload), value.ContentType, maps.Clone(value.Headers)
	return p.inTurn(ctx, func(earlier *standingCall) error {
		if earlier != nil && isClosed(earlier.ended) {
			return fmt.Errorf("%w: the presence has ended", ErrClosed)
		}
		// The earlier call stays open until the daemon has the new value, so watchers see no departure.
		if earlier != nil {
			earlier.suspend(true)
			defer earlier.suspend(false)
		}
		call := &standingCall{connector: p.client.connector, method: "Announce", request: request}
		if err := call.start(ctx, p.client.presences); err != nil {
			return err
		}
		p.mu.Lock()
		p.held = call
		p.mu.Unlock()
		if earlier != nil {
			earlier.cancel()
		}
		return nil
	})
}

// Withdraw ends the value, and waits for the daemon's confirmation if there is a connection.
func (p *Presence) Withdraw(ctx context.Context) error {
	return p.inTurn(ctx, func(held *standingCall) error {
		held.suspend(true)
		if !isClosed(held.ended) && p.client.connector.isConnected() {
			// The end of the call withdraws the value too, only without a confirmation.
			_ = p.client.ask(ctx, "Announce", p.request(), &pb.AnnounceResponse{})
		}
		held.cancel()
		<-held.ended
		return nil
	})
}

// Wait returns nil when the value is withdrawn or its client is closed, and the reason if the daemon refuses the value
// for good, after a reconnect or a change of rights.
func (p *Presence) Wait(ctx context.Context) error {
	for {
		held := p.current()
		if !awaitClosed(ctx, held.ended) {
			return ctx.Err()
		}
		if held == p.current() {
			return held.failure
		}
	}
}

func (p *Presence) current() *standingCall {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.held
}

func (p *Presence) request() *pb.AnnounceRequest {
	return &pb.AnnounceRequest{Topic: p.topic, Holder: p.holder, HolderId: p.holderID}
}

func (p *Presence) inTurn(ctx context.Context, change func(held *standingCall) error) error {
	// A free turn has priority, so that a deferred Withdraw works with a context that has ended.
	select {
	case p.turn <- struct{}{}:
	default:
		select {
		case p.turn <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	defer func() { <-p.turn }()
	return change(p.current())
}
