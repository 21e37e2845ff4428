package nexusd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// Keeps the reason within the limit for headers.
const maxErrorBytes = 1000

// Responder returns the reply to a request. The client sets its Topic and CorrelationID. An error or a panic fails the request.
type Responder func(ctx context.Context, request *Delivery) (Message, error)

// replies answers each request with the reply of a responder, or with the reason why there is none.
// The next request does not wait for the receipt of a reply. An acknowledgement and closing do.
type replies struct {
	client     *Client
	responder  Responder
	unanswered sync.WaitGroup
}

func (r *replies) handle(ctx context.Context, request *Delivery) error {
	topic, ok := request.Headers[replyToHeader]
	if !ok {
		return nil
	}
	address := replyAddress{request.Topic, topic, request.CorrelationID}
	// The responder may change the headers.
	deadline, hasDeadline := request.Deadline()
	// A request without an answer comes again, unless a further attempt is of no use.
	outcome := func(unanswered error) error {
		isFinal := errors.Is(unanswered, ErrDenied) || errors.Is(unanswered, ErrInvalid)
		if request.lease == nil || isFinal || (hasDeadline && deadline.Before(time.Now())) {
			return nil
		}
		return unanswered
	}
	var reply Message
	err := protected(func() (err error) {
		reply, err = r.responder(ctx, request)
		return err
	})
	// The requester needs an answer also if the responder was cancelled. The outbox has its own time limit.
	ctx = context.WithoutCancel(ctx)
	if err != nil {
		r.client.config.Logger.Error("nexusd: a responder has failed", append(attributesOf(err), "topic", request.Topic)...)
		return outcome(r.fail(ctx, address, err))
	}
	reply.Topic, reply.CorrelationID = address.topic, address.id
	pending, err := r.client.outbox.add(ctx, &reply, true, false)
	switch {
	case err != nil:
		return outcome(r.onUnsent(ctx, address, err))
	case request.lease != nil:
		return outcome(r.awaitReceipt(ctx, address, pending))
	default:
		// The failure is logged.
		r.unanswered.Go(func() { _ = r.awaitReceipt(ctx, address, pending) })
		return nil
	}
}

// replyAddress has what is needed of a request after its responder, which may change it.
type replyAddress struct{ requestTopic, topic, id string }

func (r *replies) awaitReceipt(ctx context.Context, address replyAddress, pending Pending) error {
	if _, err := r.client.outbox.awaitOutcome(ctx, pending); err != nil {
		return r.onUnsent(ctx, address, err)
	}
	return nil
}

// onUnsent returns nil if the reason was published in place of the reply.
func (r *replies) onUnsent(ctx context.Context, address replyAddress, err error) error {
	r.client.config.Logger.Warn("nexusd: a reply has failed", "topic", address.requestTopic, "error", err)
	if errors.Is(err, ErrRefused) || errors.Is(err, ErrInvalid) {
		return r.fail(ctx, address, fmt.Errorf("the reply was refused: %w", err))
	}
	return err
}

func (r *replies) fail(ctx context.Context, address replyAddress, cause error) error {
	reason := strings.ToValidUTF8(cause.Error()[:min(len(cause.Error()), maxErrorBytes)], "")
	failure := Message{Topic: address.topic, CorrelationID: address.id, Headers: map[string]string{replyErrorHeader: reason}}
	_, err := r.client.outbox.publish(ctx, &failure)
	if err != nil {
		r.client.config.Logger.Warn("nexusd: the failure of a request was not published", "topic", address.requestTopic, "error", err)
	}
	return err
}
