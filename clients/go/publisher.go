package nexusd

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
)

const tokenCheckInterval = time.Second

// publisher sends the outbox over one stream after the other.
type publisher struct {
	outbox    *outbox
	connector *connector
	wasServed bool
	// The refusal of a token that may still be replaced.
	denial atomic.Pointer[ending]
}

func (p *publisher) run(life context.Context) {
	for p.outbox.awaitSendable(life) {
		if l := p.connector.acquire(life, p.outbox.hasWaiting); l != nil {
			isServed, err := p.exchange(life, l)
			if life.Err() == nil {
				p.onEnd(life, l, isServed, endingOf(err))
			}
			l.release()
		}
	}
	p.outbox.failSent(fmt.Errorf("%w: the client was closed before the daemon answered", ErrUnconfirmed))
	p.outbox.failWaiting(0, fmt.Errorf("%w before the message was sent; %s", ErrClosed, p.connector.explain()))
}

func (p *publisher) expire(life context.Context) {
	for {
		unsent := fmt.Errorf("%w: the message was not sent within %s; %s", ErrUnavailable, p.outbox.config.Timeout, p.connector.explain())
		if denial := p.denial.Load(); denial != nil {
			unsent = denial.err()
		}
		if !sleep(life, p.outbox.expire(unsent)) {
			return
		}
	}
}

func (p *publisher) exchange(life context.Context, l *link) (isServed bool, err error) {
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	stream, token, err := l.open(ctx, "PublishBatchStream")
	if err != nil {
		return false, err
	}
	// Messages wait for the answer to an empty batch, so a stream that is refused leaves none of them in doubt.
	// A failure to send shows when receiving.
	_ = stream.SendMsg(encoded(nil))
	var responses encoded
	if err := stream.RecvMsg(&responses); err != nil {
		return false, err
	}
	p.connector.confirm(l)
	p.wasServed = true
	p.denial.Store(nil)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		p.send(ctx, stream, token)
	}()
	for err = stream.RecvMsg(&responses); err == nil; err = stream.RecvMsg(&responses) {
		p.outbox.answer(responses)
	}
	cancel()
	<-stopped
	return true, err
}

func (p *publisher) send(ctx context.Context, stream grpc.ClientStream, token string) {
	tokens, checked := p.connector.tokens, time.Now()
	for p.outbox.awaitSendable(ctx) {
		if tokens.canChange() && time.Since(checked) > tokenCheckInterval {
			checked = time.Now()
			// The stream ends in order before the daemon revokes its token, and cuts it off.
			if current, err := tokens.read(); err == nil && current != token {
				_ = stream.CloseSend()
				return
			}
		}
		if frame, ok := p.outbox.take(); ok && stream.SendMsg(frame) != nil {
			return
		}
	}
}

func (p *publisher) onEnd(life context.Context, l *link, isServed bool, end ending) {
	switch {
	case end.isUnprocessed():
		// The daemon has answered what it accepted.
		p.outbox.putBack(false)
	case end.code == codes.ResourceExhausted && p.outbox.isLargeSent():
		p.outbox.failSent(end.err())
	case p.outbox.config.ResendUnconfirmed:
		p.outbox.putBack(true)
	default:
		p.outbox.failSent(fmt.Errorf("%w: no answer from %s: %s", ErrUnconfirmed, l.address, end))
	}
	switch {
	case end.isPassing():
		p.denial.Store(nil)
		p.connector.retire(l, end)
	case isServed:
		// The next stream shows whether the reason still holds.
	case end.code == codes.Unauthenticated && p.wasServed && p.connector.tokens.canChange():
		// The file and the daemon get a new token at different times.
		p.denial.Store(&end)
		sleep(life, retryInterval)
	default:
		p.outbox.failWaiting(0, end.err())
	}
}
