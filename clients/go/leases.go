package nexusd

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	// The wait after which another member of the group would probably start a delivery earlier.
	staleTime     = 100 * time.Millisecond
	rememberedIDs = 16_384
	// The longest wait of a message whose earlier handler is still running here.
	maxTwinDelay = 5 * time.Second
)

// retryDelay makes the four waits between five deliveries take at least 1.5 s.
func retryDelay(deliveries int) time.Duration {
	limit := min(30*time.Second, 200*time.Millisecond<<min(max(deliveries-1, 0), 10))
	return limit/2 + rand.N(limit/2)
}

// lease is an outstanding delivery. Its reports go to the stream that has delivered it.
type lease struct {
	owner      *leases
	reports    *reports
	messageID  string
	deliveryID int64
	bytes      int
	attempt    attempt
	timing
	// The context of its handler while that runs.
	work *handlerContext
	// The goroutine that Next has given it to.
	reader string
	// The last report that returned it, for a delivery that continues this one.
	rejection *pb.AckRequest
	// Zero unless it was returned. For a postponed job, it is the due time.
	claimedUntil time.Time
	// Its arrival, and later its start.
	since time.Time
	// The time for which its reports have waited, which is no work.
	waited time.Duration
	// Whether a handler has it. Otherwise its work ends with its report.
	isHeld     bool
	isReported bool
	// Whether its job is cancelled.
	isCancelled bool
	// nil until the application states a result or a progress.
	tracking *tracking
}

// leases decides which deliveries start, which go back to the daemon, and how many it may send.
// The mutex of the inbox guards it.
type leases struct {
	inbox       *inbox
	concurrency int32
	isInGroup   bool
	isImplicit  bool
	// A durable subscription has no failed state, so giving up without a dead letter would drop the message.
	hasOnlyCopy bool
	rules       timeLimit
	// The parent of the contexts of handlers.
	work context.Context
	// By message id, those that a handler has.
	held map[string]*lease
	// By reader, the unreported one that Next has returned last.
	received map[string]*lease
	overdue  int32

	claims            claims
	prefetch          prefetch
	running           map[*lease]bool
	idle              broadcast
	acknowledged      map[string]bool
	acknowledgedOrder ring
	// The acknowledged messages that have results. They are not among the others.
	results recentResults
	// current is nil without a stream. Draining daemons still take the outcomes of running handlers on the other calls.
	current    *reports
	open       []*reports
	stated     int32
	isWatching bool
}

func newLeases(b *inbox, options *subscribeOptions) *leases {
	return &leases{
		inbox:             b,
		concurrency:       options.concurrency,
		isInGroup:         options.request.Group != "",
		isImplicit:        options.isImplicit,
		hasOnlyCopy:       options.request.Durable != "" && options.request.DeadLetterTopic == "",
		rules:             newTimeLimit(options),
		held:              map[string]*lease{},
		received:          map[string]*lease{},
		running:           map[*lease]bool{},
		acknowledged:      map[string]bool{},
		acknowledgedOrder: ring{limit: rememberedIDs},
		results:           recentResults{byID: map[string]*JobOutput{}},
	}
}

// attach notes that a stream has begun.
func (s *leases) attach(info *pb.SubscriptionInfo) *reports {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	s.current = &reports{subscriptionID: info.SubscriptionId}
	s.open = append(slices.DeleteFunc(s.open, (*reports).hasEnded), s.current)
	s.prefetch = prefetch{}
	s.state(s.concurrency, nil)
	if s.isInGroup {
		if claimed := s.claims.renew(s.running); len(claimed) > 0 {
			s.current.send(&pb.AckRequest{Claims: claimed})
		}
	}
	s.countOverdue(0)
	return s.current
}

// detach notes that the stream has ended. Its unstarted deliveries are discarded.
func (s *leases) detach(isDraining bool) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	s.release(0, 0)
	if s.current != nil && !isDraining {
		s.current.close()
	}
	s.current = nil
}

// add does not block: the daemon limits the deliveries, and those that are not read cannot be released.
func (s *leases) add(messages []Delivery, all []numbers) {
	now := time.Now()
	created := make([]lease, len(messages))
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	if s.current == nil {
		return
	}
	for i := range messages {
		m := &messages[i]
		created[i] = lease{owner: s, reports: s.current, messageID: m.ID, deliveryID: all[i].deliveryID, bytes: len(m.Payload), since: now}
		created[i].attempt = attempt{all[i].source, all[i].sourceSequence, int32(m.Count)}
		m.lease = &created[i]
	}
	if len(s.claims.awaited) > 0 {
		messages = slices.DeleteFunc(messages, func(m Delivery) bool { return s.claims.adopt(m.lease) })
		if len(messages) < len(created) {
			s.state(s.slots(), nil)
		}
	}
	if len(messages) > 0 {
		s.inbox.push(chunk{messages: messages})
	}
	if s.inbox.end != nil {
		s.release(0, 0)
	}
	s.watch()
}

// start reports whether the application gets the delivery: not if its earlier acknowledgement was lost or late.
func (s *leases) start(l *lease, isHeld bool) bool {
	if result := s.results.byID[l.messageID]; result != nil || s.acknowledged[l.messageID] {
		l.reports.acknowledge(l.deliveryID, result)
		return false
	}
	if earlier := s.held[l.messageID]; earlier != nil {
		// Another worker can take it, or this one when that handler has ended.
		delay := min(maxTwinDelay, staleTime+time.Since(earlier.since)/4)
		l.reports.send(&pb.AckRequest{Released: []int64{l.deliveryID}, ReleaseDelayMs: milliseconds(delay)})
		return false
	}
	if l.since, l.isHeld = time.Now(), isHeld; isHeld {
		l.work, s.held[l.messageID] = &handlerContext{Context: s.work}, l
	}
	s.running[l] = true
	return true
}

func (s *leases) report(l *lease, outcome Outcome, delay time.Duration, cause string) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	s.settle(l, outcome, delay, cause)
}

func (s *leases) settle(l *lease, outcome Outcome, delay time.Duration, cause string) {
	if t := l.tracking; outcome == Acked && t != nil && t.resultFailure != nil {
		outcome, cause = GivenUp, errorText(t.resultFailure)
		if !l.isReported {
			s.inbox.logger.Error("nexusd: a job has failed", "error", t.resultFailure, "id", l.messageID)
		}
	}
	if l.isReported {
		if outcome == Acked && l.isLeft && l.timeout != nil {
			// It was done after all, so its next delivery here starts no work.
			s.remember(l)
		}
		return
	}
	l.isReported = true
	s.claims.onReported(l, s.concurrency)
	switch outcome {
	case Acked:
		l.rejection = nil
		l.reports.acknowledge(l.deliveryID, l.result())
		s.remember(l)
	case Postponed:
		l.claimedUntil = time.Now().Add(delay)
		l.rejection = &pb.AckRequest{Released: []int64{l.deliveryID}, ReleaseDelayMs: milliseconds(delay)}
		l.reports.send(l.rejection)
	default:
		l.claimedUntil = time.Now().Add(rejectedClaimTime)
		l.rejection = l.rejectionFor(outcome == GivenUp, delay, cause)
		l.reports.send(l.rejection)
	}
	if !l.isHeld {
		s.onFinished(l)
	}
}

func (s *leases) remember(l *lease) {
	if result := l.result(); result != nil {
		s.results.add(l.messageID, result)
		return
	}
	delete(s.acknowledged, s.acknowledgedOrder.add(l.messageID))
	s.acknowledged[l.messageID] = true
}

func (l *lease) rejectionFor(givesUp bool, delay time.Duration, cause string) *pb.AckRequest {
	return &pb.AckRequest{
		Rejected: []int64{l.deliveryID}, RedeliveryDelayMs: milliseconds(delay), GiveUp: givesUp, Error: cause,
		TimedOut: l.timeout != nil && cause == l.timeout.Error(),
	}
}

func (s *leases) extend(l *lease, limit time.Duration) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	if limit = min(max(0, limit), never); !l.isReported && l.timeout == nil {
		l.extendedUntil = max(l.extendedUntil, time.Since(l.since)+cmp.Or(limit, s.rules.restart))
		l.renew(limit)
	}
}

// awaitTaken returns when the daemon has a report of the application, which may then end its process. Only an
// acknowledgement within a burst does not wait, since that would take many times as long as its job.
func (s *leases) awaitTaken(l *lease, isAcknowledgement bool) {
	s.inbox.mu.Lock()
	call := l.reports
	isInBurst := s.prefetch.messages > 0 && len(s.inbox.chunks) > 0
	s.inbox.mu.Unlock()
	if isAcknowledgement && isInBurst {
		return
	}
	start := time.Now()
	call.awaitTaken()
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	l.waited += time.Since(start)
}

// finish notes the end of a handler, and returns its timeout if that is its outcome. A report that follows ends the work
// if it has made none.
func (s *leases) finish(l *lease, hasFailed bool) (givesUp bool, timeout error) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	delete(s.held, l.messageID)
	if l.isHeld = false; l.isReported {
		s.onFinished(l)
	} else if l.timeout != nil && (hasFailed || l.work.isWatched.Load()) {
		timeout, givesUp = l.timeout, l.givesUp
	}
	l.work.release()
	l.work = nil
	return givesUp, timeout
}

// onAsked notes that a reader calls Next. It has passed over an unreported message, or has handed it to other code.
func (s *leases) onAsked(reader string) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	if l := s.received[reader]; l != nil {
		l.isLeft, l.leftAt = true, time.Since(l.since)
		delete(s.received, reader)
	}
}

// onReceived notes a delivery that Next returns.
func (s *leases) onReceived(l *lease, reader string) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	l.reader, s.received[reader] = reader, l
}

// awaitIdle reports whether all started deliveries are finished before the context ends.
func (s *leases) awaitIdle(ctx context.Context) bool {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	return s.idle.await(ctx, &s.inbox.mu, func() bool { return len(s.running) == 0 })
}

func (s *leases) closeReports(ctx context.Context) {
	s.inbox.mu.Lock()
	open := slices.Clone(s.open)
	s.inbox.mu.Unlock()
	for _, r := range open {
		r.awaitAnswers(ctx)
		r.close()
	}
}

func (s *leases) onFinished(l *lease) {
	delete(s.running, l)
	if s.received[l.reader] == l {
		delete(s.received, l.reader)
	}
	if l.isOverdue {
		l.isOverdue = false
		s.countOverdue(-1)
	}
	if s.inbox.end != nil {
		s.idle.wakeAll()
		return
	}
	before, slots := s.prefetch.messages, s.stated
	s.prefetch.measure(max(0, time.Since(l.since)-l.waited), l.bytes, s.concurrency)
	if slots != s.concurrency {
		slots = s.slots()
	}
	if slots != s.stated || s.prefetch.messages != before {
		s.state(slots, nil)
	}
}

// slots returns the concurrency without the work that the daemon does not see: of an earlier stream, or reported early.
func (s *leases) slots() int32 {
	slots := s.concurrency
	for l := range s.running {
		if l.isReported || l.reports != s.current {
			slots--
		}
	}
	return max(0, slots)
}

func (s *leases) watch() {
	if !s.isWatching && s.current != nil && len(s.inbox.chunks) > 0 && s.inbox.end == nil {
		s.isWatching = true
		time.AfterFunc(staleTime/4, s.releaseStale)
	}
}

func (s *leases) releaseStale() {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	// Without a group nobody else can start them, but their time must not run while they wait.
	if s.current != nil && (s.isInGroup || (s.prefetch.messages == 0 && s.slots() < s.stated)) {
		free := max(0, int(s.concurrency)-len(s.running))
		if surplus := s.waitingAfter(free); surplus != nil && time.Since(surplus.since) >= staleTime {
			s.release(free, s.slots())
		}
	}
	s.isWatching = false
	s.watch()
}

// waitingAfter returns the unstarted delivery that has this many before it.
func (s *leases) waitingAfter(count int) *lease {
	for _, c := range s.inbox.chunks {
		if count < len(c.messages) {
			return c.messages[count].lease
		}
		count -= len(c.messages)
	}
	return nil
}

// release returns the unstarted deliveries except the first ones.
func (s *leases) release(kept int, slots int32) {
	var released []int64
	for i := range s.inbox.chunks {
		c := &s.inbox.chunks[i]
		count := min(kept, len(c.messages))
		for _, m := range c.messages[count:] {
			if m.lease.reports == s.current {
				released = append(released, m.lease.deliveryID)
			}
		}
		c.messages, kept = c.messages[:count], kept-count
	}
	s.dropEmptyChunks()
	s.prefetch = prefetch{}
	s.state(slots, released)
}

func (s *leases) dropEmptyChunks() {
	s.inbox.chunks = slices.DeleteFunc(s.inbox.chunks, func(c chunk) bool { return c.event == nil && len(c.messages) == 0 })
}

// state sends the limits with the released deliveries in one request, so that these do not come back.
func (s *leases) state(slots int32, released []int64) {
	if s.stated = slots; s.inbox.end != nil {
		s.stated = 0
	}
	if s.current != nil {
		s.current.send(&pb.AckRequest{Concurrency: proto.Int32(s.stated), Prefetch: proto.Int32(s.prefetch.messages), Released: released})
	}
}
