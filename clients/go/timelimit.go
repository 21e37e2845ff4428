package nexusd

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	defaultLease     = 30 * time.Second
	defaultTimeLimit = time.Hour
	renewalsPerLease = 3
	// The time that a cancelled handler has to end, before its message is delivered again and it counts as overdue.
	graceTime = time.Second
	// never stands for a time without an end. A few of them can be added.
	never = time.Duration(math.MaxInt64 / 4)
)

// timeLimit says how long the handlers of a subscription may take, and how long the lease is that the client renews meanwhile.
type timeLimit struct {
	lease, limit time.Duration
	// What Extend grants by default.
	restart   time.Duration
	isDefault bool
}

func orNever(duration time.Duration) time.Duration {
	if duration == 0 {
		return never
	}
	return min(duration, never)
}

func newTimeLimit(o *subscribeOptions) timeLimit {
	t := timeLimit{lease: defaultLease, isDefault: o.request.AckTimeoutMs == nil && o.timeLimit == 0 && o.autoExtend == 0}
	if o.request.AckTimeoutMs != nil {
		t.lease = orNever(time.Duration(min(*o.request.AckTimeoutMs, never.Milliseconds())) * time.Millisecond)
	}
	if t.restart = t.lease; o.timeLimit > 0 {
		t.restart = o.timeLimit
	}
	if t.limit = t.restart; t.isDefault {
		t.limit = defaultTimeLimit
	} else if o.autoExtend > 0 {
		t.limit = max(t.limit, min(o.autoExtend, never)+t.lease)
	}
	return t
}

// timing is the state of the time limit of one delivery. Its times count from the start of the handler.
type timing struct {
	extendedUntil, renewedUntil, cancelledAt time.Duration
	// When the reader that has it called Next again.
	leftAt time.Duration
	isLeft bool
	// The reason, once the limit is reached.
	timeout error
	givesUp bool
	// Whether the timeout was reported while it is running. The daemon then waits for a second report.
	isOverdue bool
}

// handlerContext ends at the time limit of one handler. Most handlers never look at it, and so do not pay for a channel.
type handlerContext struct {
	context.Context
	// Whether the handler may have learned of the end, so that its return does not mean that the work is done.
	isWatched atomic.Bool

	mu     sync.Mutex
	inner  context.Context
	cancel context.CancelCauseFunc
	detach func() bool
	cause  error
}

func (c *handlerContext) active() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inner == nil {
		inner, cancel := context.WithCancelCause(context.WithoutCancel(c.Context))
		c.inner, c.cancel, c.detach = inner, cancel, context.AfterFunc(c.Context, func() { cancel(context.Canceled) })
		if cause := cmp.Or(c.cause, c.Context.Err()); cause != nil {
			cancel(cause)
		}
	}
	return c.inner
}

// release frees it after its handler has returned. It does not end then, since work in the background may still use it.
func (c *handlerContext) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inner == nil {
		c.inner = c.Context
	} else {
		c.detach()
	}
}

func (c *handlerContext) Done() <-chan struct{} {
	c.isWatched.Store(true)
	return c.active().Done()
}

func (c *handlerContext) Err() error {
	err := c.active().Err()
	if err != nil {
		c.isWatched.Store(true)
	}
	return err
}

// Value also serves [context.Cause].
func (c *handlerContext) Value(key any) any { return c.active().Value(key) }

func (c *handlerContext) end(cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cause == nil {
		if c.cause = cause; c.cancel != nil {
			c.cancel(cause)
		}
	}
}

// keepLeases renews the leases of running deliveries and applies their time limits, until the context ends.
func (s *leases) keepLeases(ctx context.Context) {
	interval := max(5*time.Millisecond, min(graceTime/4, s.rules.lease/renewalsPerLease/2, s.rules.limit/4))
	for sleep(ctx, interval) {
		s.inbox.mu.Lock()
		for l := range s.running {
			if !l.isReported {
				s.check(l, time.Since(l.since))
			}
		}
		s.inbox.mu.Unlock()
	}
}

func (s *leases) check(l *lease, age time.Duration) {
	usual := s.rules.limit
	if l.isLeft && s.rules.isDefault {
		// Nothing shows that anybody works on a message that its reader has left.
		usual = l.leftAt + s.rules.lease
	}
	// The handler of a cancelled job was told to stop already, and keeps its lease until it has ended.
	if allowed := max(usual, l.extendedUntil); age >= allowed && l.timeout == nil && (l.isLeft || !l.isCancelled) {
		l.cancelledAt, l.givesUp = age, s.rules.isDefault && !l.isLeft && allowed == usual
		if l.timeout = fmt.Errorf("%w of %s; raise TimeLimit, or call Extend", ErrTimeLimit, allowed.Round(time.Millisecond)); l.givesUp {
			l.timeout = fmt.Errorf("%w, by default %s; raise it with the option TimeLimit", ErrTimeLimit, allowed)
		}
		if l.work != nil {
			l.work.end(l.timeout)
		}
	}
	switch {
	case l.timeout != nil && l.isLeft:
		s.inbox.logger.Warn("nexusd: a message was not reported in time, and is delivered again; call Ack, or set TimeLimit", "id", l.messageID)
		s.settle(l, Rejected, retryDelay(int(l.attempt.count)), l.timeout.Error())
	case l.isOverdue:
	case l.timeout != nil && age >= l.cancelledAt+graceTime:
		s.inbox.logger.Warn("nexusd: a handler ignores its time limit, and takes no other message until it ends", "id", l.messageID)
		l.isOverdue = true
		l.rejection = l.rejectionFor(l.givesUp, retryDelay(int(l.attempt.count)), l.timeout.Error())
		l.rejection.StillRunning = true
		l.reports.send(proto.CloneOf(l.rejection))
		s.countOverdue(1)
	case max(l.renewedUntil, s.rules.lease)-age < s.rules.lease-s.rules.lease/renewalsPerLease:
		l.renew(0)
	}
}

// renew restarts the lease, for at least this time. It never shortens it.
func (l *lease) renew(atLeast time.Duration) {
	age, usual := time.Since(l.since), l.owner.rules.lease
	request := &pb.AckRequest{Extended: []int64{l.deliveryID}}
	if atLeast = max(atLeast, l.renewedUntil-age); atLeast > usual {
		request.ExtensionMs = milliseconds(atLeast)
	}
	l.renewedUntil = age + max(atLeast, usual)
	l.reports.send(request)
}

func (s *leases) countOverdue(change int32) {
	if s.overdue += change; s.current != nil && (change != 0 || s.overdue > 0) {
		s.current.send(&pb.AckRequest{OverdueHandlers: proto.Int32(s.overdue)})
	}
}
