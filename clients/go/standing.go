package nexusd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
)

const (
	firstStandingDelay = 50 * time.Millisecond
	maxStandingDelay   = 2 * time.Second
)

// standingCall is a call with one request, which is made again whenever it breaks, until it is cancelled.
type standingCall struct {
	connector *connector
	method    string
	request   proto.Message
	// isSingle says that the call has one response, and ends with it.
	isSingle bool
	// onResponse gets each response, and whether it is the first one of its attempt. It may be nil, like onBreak.
	onResponse func(response encoded, isFirst bool) error
	onBreak    func()
	// errorOf returns the error for a refusal. It may be nil.
	errorOf func(ending) error

	cancel          context.CancelFunc
	answered, ended chan struct{}
	// The first response; valid when answered is closed.
	answer encoded
	// Why the daemon has refused the call for good; valid when ended is closed.
	failure error
	delay   time.Duration

	mu          sync.Mutex
	resumed     broadcast
	isSuspended bool
	problem     string
}

// start waits for the first response. The call ends without one, and otherwise lasts at most as long as life.
func (s *standingCall) start(ctx, life context.Context) error {
	if life.Err() != nil {
		return ErrClosed
	}
	if _, err := proto.Marshal(s.request); err != nil {
		return invalid("topics, filters and headers must be UTF-8: %v", err)
	}
	life, s.cancel = context.WithCancel(life)
	s.answered, s.ended = make(chan struct{}), make(chan struct{})
	go func() {
		defer close(s.ended)
		defer s.cancel()
		s.failure = s.repeat(life)
	}()
	limit := time.NewTimer(s.connector.config.Timeout)
	defer limit.Stop()
	var err error
	select {
	case <-s.answered:
	case <-s.ended:
		if err = s.failure; err == nil {
			err = ErrClosed
		}
	case <-ctx.Done():
		err = ctx.Err()
	case <-limit.C:
		err = fmt.Errorf("%w: no answer within %v: %s", ErrUnavailable, s.connector.config.Timeout, s.explain())
	}
	if isClosed(s.answered) {
		return nil
	}
	s.cancel()
	return err
}

func (s *standingCall) explain() string {
	s.mu.Lock()
	problem := s.problem
	s.mu.Unlock()
	if problem == "" {
		return s.connector.explain() + ", or has not caught up with its mesh"
	}
	return problem
}

// suspend sets whether an attempt that ends is left without a successor.
func (s *standingCall) suspend(suspends bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isSuspended = suspends
	s.resumed.wakeAll()
}

// awaitResumed reports whether the call was suspended.
func (s *standingCall) awaitResumed(life context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	wasSuspended := s.isSuspended
	s.resumed.await(life, &s.mu, func() bool { return !s.isSuspended })
	return wasSuspended
}

func (s *standingCall) repeat(life context.Context) error {
	for {
		l := s.connector.acquire(life, func() bool { return true })
		if l == nil {
			return nil
		}
		if s.awaitResumed(life) {
			l.release()
			continue
		}
		end := endingOf(s.attempt(life, l))
		l.release()
		if s.onBreak != nil {
			s.onBreak()
		}
		if life.Err() != nil || (s.isSingle && isClosed(s.answered)) {
			return nil
		}
		if err := s.judge(l, end); err != nil {
			return err
		}
		sleep(life, s.delay/2+rand.N(s.delay/2+1))
		s.delay = min(maxStandingDelay, max(firstStandingDelay, 2*s.delay))
	}
}

// judge returns the reason unless another attempt may succeed.
func (s *standingCall) judge(l *link, end ending) error {
	s.mu.Lock()
	s.problem = end.text
	s.mu.Unlock()
	switch {
	case end.isPassing():
		s.connector.retire(l, end)
		return nil
	case end.mayPassAfterAnswer() && isClosed(s.answered):
		return nil
	case s.errorOf != nil:
		return s.errorOf(end)
	default:
		return end.err()
	}
}

func (s *standingCall) attempt(life context.Context, l *link) error {
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	stream, _, err := l.open(ctx, s.method)
	if err != nil {
		return err
	}
	// After a failure to send, the next read has the status.
	if stream.SendMsg(s.request) == nil {
		_ = stream.CloseSend()
	}
	for isFirst := true; ; isFirst = false {
		var response encoded
		if err := stream.RecvMsg(&response); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if isFirst {
			s.connector.confirm(l)
			s.delay = 0
		}
		if !isClosed(s.answered) {
			s.answer = response
			close(s.answered)
		}
		if s.onResponse != nil {
			if err := s.onResponse(response, isFirst); err != nil {
				return err
			}
		}
	}
}

// ask makes a call with one response.
func (c *Client) ask(ctx context.Context, method string, request, response proto.Message) error {
	call := &standingCall{connector: c.connector, method: method, request: request, isSingle: true}
	if err := call.start(ctx, c.connector.life); err != nil {
		return err
	}
	return proto.Unmarshal(call.answer, response)
}
