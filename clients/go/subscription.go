package nexusd

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

const unsubscribeTime = 2 * time.Second

var errGoexit = errors.New("the handler has ended its goroutine")

// closeMode says what becomes of the messages that the application has not taken yet.
type closeMode int

const (
	discarding closeMode = iota
	// They can still be taken after the subscription has ended.
	keeping
	// Closing waits until they are taken, also those in the daemon.
	draining
)

// Handler processes a message. In an [Acknowledged] subscription, nil acknowledges it, and an error or a panic rejects it.
// The context ends at the [TimeLimit], and when closing has waited long enough. It also ends when a tracked job is
// cancelled. That job is done if the handler returns nil, and cancelled otherwise.
type Handler func(ctx context.Context, message *Delivery) error

// Subscription is a subscription that continues after every interruption. What the application does not take waits in the daemon.
type Subscription struct {
	client *Client
	inbox  *inbox
	feed   *feed
	// The context of handlers.
	work     context.Context
	stopWork context.CancelFunc
	// Nil except for a responder. It handles the requests that it has received when it closes, since nobody else would.
	replies *replies
	// Whether rejections leave out the errors of handlers.
	omitsErrors bool
	// Closed when the handlers have returned; nil without a handler.
	idle chan struct{}
	// The ids of their goroutines.
	workers sync.Map
	// Whether discarded messages are no loss.
	isQuiet atomic.Bool
	// With implicit acknowledgements, what Next has returned last.
	taken atomic.Pointer[taken]

	closing sync.Once
	closed  chan struct{}
	// Whether work was cut off; valid when closed is closed.
	isOverdue atomic.Bool
}

// taken is a message that counts as processed when the application asks for the next one, or its reader closes.
type taken struct {
	message *Delivery
	reader  string
}

func newSubscription(c *Client, options *subscribeOptions, handler Handler, answers *replies) *Subscription {
	logger := c.config.Logger.With("filters", options.request.Topics)
	b := &inbox{logger: logger, onEvent: options.onEvent, available: newNudge()}
	if options.isAcknowledged() {
		b.leases = newLeases(b, options)
	}
	s := &Subscription{client: c, inbox: b, replies: answers, closed: make(chan struct{})}
	s.omitsErrors = options.omitsErrors
	work, cancel := context.WithCancel(c.connector.life)
	s.work, s.stopWork = work, func() {
		// Noted first, since a handler may return as soon as its context ends.
		if s.idle != nil && !isClosed(s.idle) {
			s.isOverdue.Store(true)
		}
		cancel()
	}
	if b.leases != nil {
		b.leases.work = work
		go b.leases.keepLeases(work)
	}
	s.feed = startFeed(c.connector, options.request, b)
	if handler != nil {
		s.idle = make(chan struct{})
		go s.serve(handler, options.concurrency)
	} else {
		go s.closeAfterFailure()
	}
	return s
}

// ID identifies the subscription in the daemon.
func (s *Subscription) ID() string { return s.feed.subscriptionID() }

// Next returns the next message. In an [Acknowledged] subscription it needs Ack or Reject. After closing the error is
// [ErrClosed]. Several goroutines may call it.
func (s *Subscription) Next(ctx context.Context) (*Delivery, error) {
	if s.idle != nil {
		return nil, invalid("the handler gets the messages of this subscription; use Subscribe to read them")
	}
	if previous := s.taken.Swap(nil); previous != nil {
		previous.message.report(Acked, 0, nil)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	leases, reader := s.inbox.leases, ""
	if leases != nil {
		if leases.concurrency > 1 {
			reader = goroutineID()
		}
		leases.onAsked(reader)
	}
	message, err := s.inbox.take(ctx, false)
	if err == nil && leases != nil {
		leases.onReceived(message.lease, reader)
	}
	if err == nil && s.isImplicit() {
		if other := s.taken.Swap(&taken{message, goroutineID()}); other != nil {
			other.message.report(Acked, 0, nil)
		}
	}
	return message, err
}

func (s *Subscription) isImplicit() bool { return s.inbox.leases != nil && s.inbox.leases.isImplicit }

// Wait returns nil when the subscription is closed, the reason if the daemon has ended it, or the error of the context.
func (s *Subscription) Wait(ctx context.Context) error {
	if !awaitClosed(ctx, s.closed) || !awaitClosed(ctx, s.feed.ended) {
		return ctx.Err()
	}
	return s.feed.failure
}

// Close is [Subscription.Shutdown] within [Config.CloseTimeout].
func (s *Subscription) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), s.client.config.CloseTimeout)
	defer cancel()
	return s.Shutdown(ctx)
}

// Shutdown ends the subscription. Unstarted jobs go back to the daemon. It waits for running handlers, and for the
// outcomes of deliveries that Next has returned, and returns an error if the context ends before them.
// Without acknowledgements, the backlog is discarded and its size is logged. Called by a handler, it returns at once and
// completes after that.
func (s *Subscription) Shutdown(ctx context.Context) error { return s.end(ctx, discarding) }

// Drain is like [Subscription.Shutdown], but first waits until the handler or Next has had the messages that were
// received or wait in the daemon. No new ones come.
func (s *Subscription) Drain(ctx context.Context) error { return s.end(ctx, draining) }

func (s *Subscription) isCalledByHandler() bool {
	_, isWorker := s.workers.Load(goroutineID())
	return isWorker
}

func (s *Subscription) end(ctx context.Context, mode closeMode) error {
	s.beginClosing(mode)
	if s.isCalledByHandler() {
		inBackground(ctx, &s.client.config, s.Shutdown)
		return nil
	}
	defer s.client.log.flush()
	return s.awaitEnd(ctx)
}

func (s *Subscription) awaitEnd(ctx context.Context) error {
	if !awaitClosed(ctx, s.closed) {
		s.stopWork()
		<-s.closed
	}
	if s.isOverdue.Load() {
		return errors.Join(fmt.Errorf("nexusd: work on %v was still running when it was closed", s.feed.request.Topics), ctx.Err())
	}
	return nil
}

// awaitBegin waits until the daemon knows the subscription.
func (s *Subscription) awaitBegin(ctx context.Context) error {
	select {
	case <-s.feed.begun:
	case <-s.feed.ended:
	case <-ctx.Done():
	}
	switch {
	case isClosed(s.feed.begun):
		return nil
	case !isClosed(s.feed.ended):
		return fmt.Errorf("%w: %w before the subscription began; %s", ErrUnavailable, ctx.Err(), s.client.connector.explain())
	case s.feed.failure != nil:
		return s.feed.failure
	default:
		return ErrClosed
	}
}

func (s *Subscription) beginClosing(mode closeMode) {
	if mode == draining && s.inbox.leases != nil {
		// Jobs go back to the daemon.
		mode = discarding
	}
	s.closing.Do(func() {
		if mode == discarding && (s.replies == nil || s.inbox.leases != nil) {
			s.inbox.close(ErrClosed, true)
		}
		if last := s.taken.Load(); last != nil && last.reader == goroutineID() {
			last.message.report(Acked, 0, nil)
		}
		go s.close(mode)
	})
}

func (s *Subscription) close(mode closeMode) {
	defer close(s.closed)
	defer s.client.forget(s)
	defer s.stopWork()
	leases := s.inbox.leases
	if mode == draining {
		s.drain()
	}
	if leases == nil {
		s.unsubscribe()
	}
	if s.idle == nil && s.isImplicit() {
		// The reader may never call Next again. The successor then gets its last message once more.
		ctx, cancel := context.WithTimeout(s.work, unsubscribeTime)
		leases.awaitIdle(ctx)
		cancel()
	} else if (s.idle != nil && !awaitClosed(s.work, s.idle)) || (leases != nil && !leases.awaitIdle(s.work)) {
		s.isOverdue.Store(true)
	}
	s.inbox.close(ErrClosed, mode != keeping)
	if leases != nil {
		// The daemon gives what is not acknowledged at this point to others.
		s.unsubscribe()
	} else if count := s.inbox.discardedMessages(); count > 0 && !s.isQuiet.Load() {
		s.client.connector.counters.dropped.Add(int64(count))
		s.inbox.logger.Warn("nexusd: closing has discarded received messages; Drain handles them, given the time", "count", count)
	}
}

func (s *Subscription) drain() {
	s.feed.drain(s.work)
	s.inbox.awaitEmpty(s.work)
	if s.work.Err() != nil {
		s.inbox.close(ErrClosed, true)
		if s.inbox.discardedMessages() > 0 {
			s.isOverdue.Store(true)
		}
	}
}

func (s *Subscription) unsubscribe() {
	ctx, cancel := forLastCalls(s.work, unsubscribeTime)
	defer cancel()
	if s.inbox.leases != nil {
		s.inbox.leases.closeReports(ctx)
	}
	s.feed.close(ctx)
}

// closeAfterFailure frees a subscription that the daemon has ended. What it has received can still be taken.
func (s *Subscription) closeAfterFailure() {
	<-s.feed.ended
	s.beginClosing(keeping)
}

func (s *Subscription) serve(handler Handler, concurrency int32) {
	var workers sync.WaitGroup
	for range concurrency {
		workers.Add(1)
		go s.run(handler, &workers)
	}
	workers.Wait()
	if s.replies != nil {
		s.replies.unanswered.Wait()
	}
	close(s.idle)
	s.beginClosing(discarding)
}

// run is one worker. If a handler ends its goroutine, another goroutine takes its place.
func (s *Subscription) run(handler Handler, workers *sync.WaitGroup) {
	id := goroutineID()
	s.workers.Store(id, true)
	var open *Delivery
	defer func() {
		s.workers.Delete(id)
		if open == nil {
			workers.Done()
			return
		}
		s.conclude(open, errGoexit)
		go s.run(handler, workers)
	}()
	for s.work.Err() == nil {
		// The end of the inbox ends the wait.
		message, err := s.inbox.take(context.Background(), true)
		if err != nil {
			return
		}
		open = message
		err = s.handle(handler, message)
		open = nil
		s.conclude(message, err)
	}
}

func (s *Subscription) handle(handler Handler, message *Delivery) error {
	ctx := s.work
	if message.lease != nil {
		ctx = message.lease.work
	}
	return protected(func() error {
		if extract := s.client.config.ExtractTrace; extract != nil && len(message.Headers) > 0 {
			ctx = extract(ctx, message.Headers)
		}
		return handler(ctx, message)
	})
}

// conclude reports what a handler has returned, unless the handler has made a report.
func (s *Subscription) conclude(message *Delivery, err error) {
	if message.lease != nil {
		givesUp, timeout := s.inbox.leases.finish(message.lease, err != nil)
		cause := err
		if timeout != nil {
			err, cause = timeout, timeout
		} else if s.omitsErrors {
			cause = nil
		}
		switch {
		case err == nil:
			message.report(Acked, 0, nil)
		case timeout == nil && message.IsCancelled():
			// Unlike a rejection, a release never makes a dead letter.
			message.report(Postponed, 0, nil)
			return
		case s.isImplicit() && s.work.Err() != nil:
			// Closing has interrupted it, so the successor gets the message.
		case givesUp || (isHopeless(err) && !s.inbox.leases.hasOnlyCopy):
			message.report(GivenUp, 0, cause)
		default:
			message.report(Rejected, retryDelay(message.Count), cause)
		}
	}
	if err != nil {
		s.inbox.logger.Error("nexusd: a handler has failed", append(attributesOf(err), "topic", message.Topic, "id", message.ID)...)
	}
}

// isHopeless reports whether no delivery of the message can succeed. The methods of an error may panic, as on a nil pointer.
func isHopeless(err error) (is bool) {
	_ = protected(func() error {
		is = errors.Is(err, ErrUnreadable) && !errors.As(err, new(mismatch))
		return nil
	})
	return is
}

// panicError is a panic in code of the application.
type panicError struct {
	value any
	stack []byte
}

func (p *panicError) Error() string { return fmt.Sprint("panic: ", p.value) }

func protected(code func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &panicError{value, debug.Stack()}
		}
	}()
	return code()
}

func attributesOf(err error) []any {
	if p, ok := err.(*panicError); ok {
		return []any{"error", err, "stack", string(p.stack)}
	}
	return []any{"error", err}
}
