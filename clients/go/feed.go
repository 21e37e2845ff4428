package nexusd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

// The time in which the stream of a subscription that was removed or revoked ends with its own status.
const ownEndTime = 250 * time.Millisecond

// The numbers of the fields of MessageEvent that have messages.
const (
	liveField     = 2
	retainedField = 3
	replayedField = 5
	batchField    = 8
)

var errReportsBroken = errors.New("the stream of acknowledgements has ended")

// feed reads one stream after the other into the inbox: when one breaks, the subscription is resumed where it was.
type feed struct {
	connector *connector
	request   *pb.SubscribeRequest
	inbox     *inbox
	position  *position
	decoder   decoder
	cancel    context.CancelFunc

	begun, ended chan struct{}
	// Why the daemon has ended it; valid when ended is closed.
	failure error

	mu        sync.Mutex
	id        string
	current   *link
	isClosing bool
}

func startFeed(c *connector, request *pb.SubscribeRequest, b *inbox) *feed {
	ctx, cancel := context.WithCancel(c.life)
	f := &feed{
		connector: c, request: request, inbox: b, position: newPosition(), cancel: cancel,
		begun: make(chan struct{}), ended: make(chan struct{}),
	}
	go func() {
		defer close(f.ended)
		defer cancel()
		if f.failure = f.readAll(ctx); f.failure == nil {
			b.close(ErrClosed, false)
			return
		}
		if isClosed(f.begun) {
			b.addEvent(ctx, Ended{f.failure})
		}
		b.close(f.failure, false)
	}()
	return f
}

func (f *feed) subscriptionID() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.id
}

// close ends the subscription in the daemon, which would keep it for a while after a cancellation alone.
// Its name stays for a successor.
func (f *feed) close(ctx context.Context) {
	defer f.cancel()
	f.mu.Lock()
	f.isClosing = true
	id, l := f.id, f.current
	if l != nil {
		defer l.acquire().release()
	}
	f.mu.Unlock()
	request := &pb.UnsubscribeRequest{SubscriptionId: id, Pause: f.request.Durable != ""}
	if l != nil && id != "" && l.call(ctx, service+"Unsubscribe", request) == nil {
		awaitClosed(ctx, f.ended)
	}
}

// drain has the daemon queue nothing more, and waits until the stream has brought what it has queued.
func (f *feed) drain(ctx context.Context) {
	for ctx.Err() == nil {
		f.mu.Lock()
		f.isClosing = true
		id, l := f.id, f.current
		if l == nil || id == "" {
			f.mu.Unlock()
			return
		}
		l.acquire()
		f.mu.Unlock()
		err := l.call(ctx, service+"Unsubscribe", &pb.UnsubscribeRequest{SubscriptionId: id, Drain: true})
		l.release()
		if err == nil {
			awaitClosed(ctx, f.ended)
			return
		}
		sleep(ctx, retryInterval)
	}
}

// use notes the link of the current stream, and reports whether the feed is to go on.
func (f *feed) use(l *link) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.current = l
	return !f.isClosing
}

func (f *feed) readAll(ctx context.Context) error {
	for {
		l := f.connector.acquire(ctx, func() bool { return true })
		if l == nil {
			return nil
		}
		start := time.Now()
		var end ending
		if f.use(l) {
			end = f.read(ctx, l)
		}
		goesOn := f.use(nil) && ctx.Err() == nil
		l.release()
		switch {
		case !goesOn:
			return nil
		case end.isPassing():
			f.connector.retire(l, end)
		case end.code == codes.OK:
			return fmt.Errorf("%w: the subscription was removed at the daemon", ErrRefused)
		case end.isPositionRefused() && f.position.token != "":
			// It belongs to another mesh. Without it, the daemon reports a gap.
			f.position.moveTo("")
		case f.mayPassLater(end):
			sleep(ctx, retryInterval-time.Since(start))
		default:
			return end.err()
		}
	}
}

// mayPassLater has a subscription that has begun wait for limits, and for a token that file and daemon get at other times.
func (f *feed) mayPassLater(end ending) bool {
	if end.code == codes.Unauthenticated {
		return isClosed(f.begun) && f.connector.tokens.canChange()
	}
	return isClosed(f.begun) && (end.code == codes.ResourceExhausted || end.code == codes.Aborted)
}

func (f *feed) read(ctx context.Context, l *link) ending {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	end := endingOf(f.readStream(ctx, l, abort))
	if end.code == codes.Canceled && errors.Is(context.Cause(ctx), errReportsBroken) {
		end = ending{code: codes.Aborted, text: errReportsBroken.Error()}
	}
	if f.inbox.leases != nil {
		f.inbox.leases.detach(end.isDraining())
	}
	return end
}

func (f *feed) readStream(ctx context.Context, l *link, abort context.CancelCauseFunc) error {
	method, request := "Subscribe", proto.Message(f.request)
	if id := f.subscriptionID(); id != "" {
		method, request = "ResumeSubscribe", f.position.resumeRequest(id, f.request)
	}
	stream, _, err := l.open(ctx, method)
	if err != nil {
		return err
	}
	// A failure to send shows when receiving.
	_ = stream.SendMsg(request)
	_ = stream.CloseSend()
	var event encoded
	for err == nil {
		if err = stream.RecvMsg(&event); err != nil {
			break
		}
		first := fields{data: event}
		first.next()
		switch first.number {
		case liveField, retainedField, replayedField, batchField:
			err = f.onMessages(ctx, &first)
		default:
			err = f.onEvent(ctx, l, abort, event)
		}
	}
	return err
}

func (f *feed) onMessages(ctx context.Context, event *fields) error {
	var messages []Delivery
	var all []numbers
	var err error
	if event.number == batchField {
		messages, all, err = f.decoder.batch(event.bytes())
	} else {
		messages, all, err = f.decoder.single(event.bytes())
	}
	if err != nil || event.isMalformed {
		return errMalformed
	}
	if event.number == retainedField {
		messages[0].Retain = true
	}
	f.connector.counters.received.Add(int64(len(messages)))
	isLive := event.number == batchField || event.number == liveField
	switch {
	case f.inbox.leases != nil:
		// The positions of the daemon cover what is acknowledged.
		f.inbox.leases.add(messages, all)
		return nil
	case !isLive && f.position.beforeResume[messages[0].ID]:
		return nil
	case event.number == retainedField:
		f.position.recent.add(messages[0].ID)
	default:
		f.position.pass(messages, all)
	}
	f.inbox.add(ctx, chunk{messages: messages, bytes: len(event.bytes())})
	return nil
}

func (f *feed) onEvent(ctx context.Context, l *link, abort context.CancelCauseFunc, data encoded) error {
	var event pb.MessageEvent
	if err := proto.Unmarshal(data, &event); err != nil {
		return errMalformed
	}
	if info := event.GetSubscriptionInfo(); info != nil {
		f.onInfo(ctx, l, abort, info)
	} else if token := event.GetHeartbeat().GetPosition(); token != "" {
		f.position.moveTo(token)
	} else if cancelled := event.GetCancelledJobs(); cancelled != nil && f.inbox.leases != nil {
		f.inbox.leases.cancel(cancelled.DeliveryIds)
	} else if gap := event.GetGap(); gap != nil {
		f.inbox.addEvent(ctx, gapOf(-1, gap))
	} else if warning := event.GetBackpressureWarning(); warning != nil {
		f.connector.counters.dropped.Add(int64(warning.MessagesDropped + warning.MessagesExpired))
		f.inbox.addEvent(ctx, Dropped{warning.MessagesDropped, warning.MessagesExpired, warning.Reason})
	}
	return nil
}

func (f *feed) onInfo(ctx context.Context, l *link, abort context.CancelCauseFunc, info *pb.SubscriptionInfo) {
	f.connector.confirm(l)
	f.mu.Lock()
	f.id = info.SubscriptionId
	f.mu.Unlock()
	f.position.begin(info.Position)
	if f.inbox.leases != nil {
		// At once, since a draining daemon takes no new call when the first report is due.
		go f.report(ctx, l.acquire(), abort, f.inbox.leases.attach(info))
	}
	if isClosed(f.begun) {
		f.inbox.addEvent(ctx, Resumed{l.address})
	} else {
		close(f.begun)
	}
	if info.GapDetected {
		f.connector.counters.missed.Add(max(0, int64(info.MissedMessageCount)))
		f.inbox.addEvent(ctx, gapOf(int(info.MissedMessageCount), info.Gaps...))
	}
}

// report ends the stream if its reports break: a lost one would occupy its place for ever.
func (f *feed) report(stream context.Context, l *link, abort context.CancelCauseFunc, r *reports) {
	defer l.release()
	isBroken, end := r.run(f.connector.life, l)
	if isBroken && end.isPassing() {
		f.connector.retire(l, end)
	}
	if isBroken && sleep(stream, ownEndTime) {
		if !end.isPassing() {
			f.inbox.logger.Warn("nexusd: acknowledgements have failed, resuming", "reason", end.String())
		}
		abort(errReportsBroken)
	}
}
