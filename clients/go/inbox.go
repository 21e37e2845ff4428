package nexusd

import (
	"context"
	"log/slog"
	"sync"
)

const (
	// With this much, the stream is not read any further. The rest waits in the daemon.
	inboxBytes = 1 << 20
	itemBytes  = 200
)

// chunk has an event, or messages that came together.
type chunk struct {
	messages []Delivery
	event    Event
	bytes    int
}

// inbox has what a subscription has received and the application has not taken yet, in order.
type inbox struct {
	logger  *slog.Logger
	onEvent func(Event)
	// leases is nil without acknowledgements. It shares the mutex.
	leases *leases

	mu        sync.Mutex
	available nudge
	room      broadcast
	chunks    []chunk
	bytes     int
	// Why nothing more is added; nil until then.
	end error
	// The messages that the application did not get because the inbox was closed.
	discarded int
}

// add blocks while the inbox is full.
func (b *inbox) add(ctx context.Context, c chunk) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.end == nil {
		c.bytes += itemBytes * max(1, len(c.messages))
		b.push(c)
		b.room.await(ctx, &b.mu, func() bool { return b.bytes < inboxBytes || b.end != nil })
	} else {
		b.discarded += len(c.messages)
	}
}

// awaitEmpty waits until the application has taken everything.
func (b *inbox) awaitEmpty(ctx context.Context) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.room.await(ctx, &b.mu, func() bool { return len(b.chunks) == 0 })
}

func (b *inbox) discardedMessages() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.discarded
}

func (b *inbox) addEvent(ctx context.Context, event Event) {
	if b.onEvent != nil {
		b.add(ctx, chunk{event: event})
		return
	}
	switch event := event.(type) {
	case Gap:
		attributes := []any{"missed", event.Missed, "reason", event.Reason}
		if event.SourceNode != "" {
			attributes = append(attributes, "source", event.SourceNode)
		}
		if !event.From.IsZero() {
			attributes = append(attributes, "from", event.From)
		}
		if !event.Until.IsZero() {
			attributes = append(attributes, "until", event.Until)
		}
		b.logger.Warn("nexusd: messages may be missing", attributes...)
	case Dropped:
		b.logger.Warn("nexusd: the daemon has dropped messages", "dropped", event.Dropped, "expired", event.Expired, "reason", event.Reason)
	case Ended:
		b.logger.Warn("nexusd: the subscription has ended", "error", event.Err)
	}
}

// push is called with the mutex.
func (b *inbox) push(c chunk) {
	if len(c.messages) > 0 || c.event != nil {
		b.chunks = append(b.chunks, c)
		b.bytes += c.bytes
		b.available.wake()
	}
}

// take returns the next message, after passing on the events before it. A held one is running until leases.finish.
func (b *inbox) take(ctx context.Context, isHeld bool) (*Delivery, error) {
	for hasWaited := false; ; {
		b.mu.Lock()
		message, event := b.poll(isHeld)
		end := b.end
		if hasWaited && (len(b.chunks) > 0 || end != nil) {
			// One waiter wakes the next.
			b.available.wake()
		}
		b.mu.Unlock()
		switch {
		case message != nil:
			return message, nil
		case event != nil:
			if err := protected(func() error { b.onEvent(event); return nil }); err != nil {
				b.logger.Error("nexusd: the receiver of events has failed", attributesOf(err)...)
			}
		case end != nil:
			return nil, end
		default:
			select {
			case <-b.available:
				hasWaited = true
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
}

func (b *inbox) poll(isHeld bool) (*Delivery, Event) {
	for len(b.chunks) > 0 {
		first := &b.chunks[0]
		if first.event != nil {
			return nil, b.removeFirst().event
		}
		message := &first.messages[0]
		if first.messages = first.messages[1:]; len(first.messages) == 0 {
			b.removeFirst()
		}
		if message.lease == nil || b.leases.start(message.lease, isHeld) {
			return message, nil
		}
	}
	return nil, nil
}

func (b *inbox) removeFirst() chunk {
	first := shift(&b.chunks)
	if b.bytes -= first.bytes; b.bytes < inboxBytes/2 {
		b.room.wakeAll()
	}
	return first
}

// close takes nothing more. Deliveries with leases go back, and other messages can still be taken unless it discards them.
func (b *inbox) close(reason error, discards bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.end == nil {
		b.end = reason
		if b.leases != nil {
			b.leases.release(0, 0)
		}
	}
	if discards {
		for _, c := range b.chunks {
			b.discarded += len(c.messages)
		}
		b.chunks, b.bytes = nil, 0
	}
	b.available.wake()
	b.room.wakeAll()
}
