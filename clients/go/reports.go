package nexusd

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	// answerTime is the longest wait of the application for the answer to a report.
	answerTime = time.Second
	// Half of what the daemon takes in a request.
	resultRequestBytes = 512 << 10
	// An upper bound for the tags, lengths and ids of one result.
	resultFrameBytes = 40
)

// reports is the call on which a worker reports about the deliveries of one stream.
type reports struct {
	subscriptionID string

	mu                sync.Mutex
	changed, answered broadcast
	acknowledged      []int64
	requests          []*pb.AckRequest
	sent, answers     int
	isClosed, isOver  bool
	// The requests that acknowledge deliveries with results, and the size of the last one.
	withResults []*pb.AckRequest
	resultBytes int
}

// acknowledge takes nil for no result.
func (r *reports) acknowledge(deliveryID int64, result *JobOutput) {
	r.change(func() {
		if result == nil {
			r.acknowledged = append(r.acknowledged, deliveryID)
			return
		}
		if len(r.withResults) == 0 || r.resultBytes >= resultRequestBytes {
			r.withResults, r.resultBytes = append(r.withResults, &pb.AckRequest{}), 0
		}
		last := r.withResults[len(r.withResults)-1]
		last.DeliveryIds, last.Results = append(last.DeliveryIds, deliveryID), append(last.Results, result.about(deliveryID))
		r.resultBytes += len(result.Payload) + len(result.ContentType) + resultFrameBytes
	})
}

func (r *reports) send(request *pb.AckRequest) {
	r.change(func() { r.requests = append(r.requests, request) })
}

// close ends the call after the reports so far.
func (r *reports) close() {
	r.change(func() { r.isClosed = true })
}

func (r *reports) change(apply func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isClosed {
		apply()
		r.changed.wakeAll()
	}
}

func (r *reports) hasEnded() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isOver
}

func (r *reports) awaitAnswers(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answered.await(ctx, &r.mu, func() bool { return r.isOver || (!r.hasUnsent() && r.answers == r.sent) })
}

// awaitTaken waits until the daemon has the reports so far. gRPC does not tell when it has written a request.
func (r *reports) awaitTaken() {
	ctx, cancel := context.WithTimeout(context.Background(), answerTime)
	defer cancel()
	r.mu.Lock()
	defer r.mu.Unlock()
	due := r.sent + max(len(r.requests), min(1, len(r.acknowledged))) + len(r.withResults)
	r.answered.await(ctx, &r.mu, func() bool { return r.isOver || r.answers >= due })
}

func (r *reports) hasUnsent() bool { return len(r.acknowledged)+len(r.requests)+len(r.withResults) > 0 }

// run makes the call. It reports whether that has ended by itself, so that reports may be lost.
func (r *reports) run(life context.Context, l *link) (isBroken bool, end ending) {
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	stream, _, err := l.open(ctx, "AcknowledgeStream")
	if err == nil {
		go r.write(ctx, stream)
		for err = stream.RecvMsg(new(encoded)); err == nil; err = stream.RecvMsg(new(encoded)) {
			r.mu.Lock()
			r.answers++
			r.answered.wakeAll()
			r.mu.Unlock()
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	isBroken = !r.isClosed
	r.isClosed, r.isOver = true, true
	r.answered.wakeAll()
	return isBroken, endingOf(err)
}

func (r *reports) write(ctx context.Context, stream grpc.ClientStream) {
	for requests := r.take(ctx); len(requests) > 0; requests = r.take(ctx) {
		for _, request := range requests {
			request.SubscriptionId = r.subscriptionID
			if stream.SendMsg(request) != nil {
				return
			}
		}
	}
	_ = stream.CloseSend()
}

// take returns nothing when the call is to end.
func (r *reports) take(ctx context.Context) []*pb.AckRequest {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.changed.await(ctx, &r.mu, func() bool { return r.hasUnsent() || r.isClosed })
	requests := r.requests
	if len(r.acknowledged) > 0 {
		// With the next request, so that the daemon does not fill the places of a worker that is stopping.
		if len(requests) == 0 {
			requests = []*pb.AckRequest{{}}
		}
		requests[0].DeliveryIds = r.acknowledged
	}
	requests = append(requests, r.withResults...)
	r.requests, r.acknowledged, r.withResults = nil, nil, nil
	r.sent += len(requests)
	return requests
}
