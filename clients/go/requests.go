package nexusd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"time"
)

const (
	replyToHeader       = "reply-to"
	replyErrorHeader    = "reply-error"
	replyDeadlineHeader = "reply-deadline"
	deadlineDigits      = 14

	// The longest wait of the first request until all nodes know where its reply goes.
	replyInterestTime = 2 * time.Second
)

// requests has the requests of a client. All replies come to one topic, to which the first request subscribes.
type requests struct {
	client *Client
	topic  string

	mu       sync.Mutex
	calls    map[string]chan *Delivery
	replies  *Subscription
	isClosed bool
}

func (r *requests) send(ctx context.Context, m Message) (*Delivery, error) {
	if err := m.check(); err != nil {
		return nil, err
	}
	if m.CorrelationID != "" {
		return nil, invalid("CorrelationID is %q; leave it empty in a request, since the client sets it", m.CorrelationID)
	}
	headers := map[string]string{}
	maps.Copy(headers, m.Headers)
	headers[replyToHeader] = r.topic
	interestTime := replyInterestTime
	if deadline, ok := ctx.Deadline(); ok {
		headers[replyDeadlineHeader] = strconv.FormatInt(deadline.UnixMilli(), 10)
		// A node that has failed confirms nothing.
		interestTime = min(interestTime, max(time.Millisecond, time.Until(deadline)/4))
	}
	m.Headers, m.CorrelationID = headers, rand.Text()

	reply := make(chan *Delivery, 1)
	replies, err := r.register(m.CorrelationID, reply, interestTime)
	if err != nil {
		return nil, err
	}
	defer r.remove(m.CorrelationID)
	if err := replies.awaitBegin(ctx); err != nil {
		return nil, err
	}
	// Without a confirmation, the reply may still come.
	receipt, err := r.client.outbox.publish(ctx, &m)
	if err != nil && !errors.Is(err, ErrUnconfirmed) {
		return nil, err
	}
	if err == nil && receipt.Receivers+receipt.Waiting == 0 && len(reply) == 0 {
		return nil, fmt.Errorf("%w on %q", ErrNoResponders, m.Topic)
	}
	return awaitReply(ctx, m.Topic, replies.feed, reply)
}

func awaitReply(ctx context.Context, topic string, replies *feed, reply <-chan *Delivery) (*Delivery, error) {
	select {
	case message := <-reply:
		if reason, ok := message.Headers[replyErrorHeader]; ok {
			return nil, fmt.Errorf("%w: %s", ErrResponderFailed, reason)
		}
		return message, nil
	case <-replies.ended:
		return nil, fmt.Errorf("%w before the reply", cmp.Or(replies.failure, ErrClosed))
	case <-ctx.Done():
		return nil, fmt.Errorf("%w on %q: %w", ErrNoReply, topic, ctx.Err())
	}
}

func (r *requests) register(id string, reply chan *Delivery, interestTime time.Duration) (*Subscription, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isClosed {
		return nil, ErrClosed
	}
	if r.replies == nil || isClosed(r.replies.feed.ended) {
		// A lost reply ends its own request.
		options, err := applyOptions(r.topic, r.client.config.ClientID, []Option{AwaitInterest(interestTime), OnEvent(func(Event) {})})
		if err != nil {
			return nil, err
		}
		// Not among the others, since handlers still make requests while those are closing.
		r.replies = newSubscription(r.client, options, r.onReply, nil)
		r.replies.isQuiet.Store(true)
	}
	r.calls[id] = reply
	return r.replies, nil
}

func (r *requests) remove(id string) chan *Delivery {
	r.mu.Lock()
	defer r.mu.Unlock()
	reply := r.calls[id]
	delete(r.calls, id)
	return reply
}

// onReply ignores a late reply, and the second one of a topic with several responders.
func (r *requests) onReply(_ context.Context, message *Delivery) error {
	if reply := r.remove(message.CorrelationID); reply != nil {
		reply <- message
	}
	return nil
}

func (r *requests) close(ctx context.Context) {
	r.mu.Lock()
	r.isClosed = true
	replies := r.replies
	r.mu.Unlock()
	if replies != nil {
		_ = replies.Shutdown(ctx)
	}
}
