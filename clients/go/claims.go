package nexusd

import (
	"slices"
	"time"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	maxClaims = 10_000
	// The reports beyond one for each handler that may be lost with a stream.
	unansweredReports = 256
	// A daemon does not answer the claim of a job whose rejection it has. That job may come again with the same attempt,
	// after a postponement or the retry of an operator. After this time, such a delivery is taken for a new one.
	returnedClaimTime = 30 * time.Second
)

// attempt identifies a run of a job on every node.
type attempt struct {
	source   string
	sequence uint64
	count    int32
}

// claims lets a worker keep the jobs that it has started when it moves to another node. The daemon answers a claim
// with a new delivery of the job, which takes the place of the first one. The mutex of the inbox guards it.
type claims struct {
	// The last ones, oldest first.
	reported []*lease
	// Those that the present stream has claimed.
	awaited map[attempt]*lease
	renewed time.Time
}

func (c *claims) onReported(l *lease, concurrency int32) {
	if len(c.reported) >= int(concurrency)+unansweredReports {
		c.reported = c.reported[1:]
	}
	c.reported = append(c.reported, l)
}

// renew returns the claims for a new stream.
func (c *claims) renew(running map[*lease]bool) []*pb.JobClaim {
	all := slices.Clone(c.reported)
	for l := range running {
		if !l.isReported {
			all = append(all, l)
		}
	}
	c.awaited, c.renewed = map[attempt]*lease{}, time.Now()
	all = all[max(0, len(all)-maxClaims):]
	for _, l := range all {
		c.awaited[l.attempt] = l
	}
	// A postponed job runs again with the same attempt. Only its last run is claimed.
	all = slices.DeleteFunc(all, func(l *lease) bool { return c.awaited[l.attempt] != l })
	encoded := make([]*pb.JobClaim, 0, len(all))
	for _, l := range all {
		encoded = append(encoded, &pb.JobClaim{
			SourceNodeId: l.attempt.source, SourceSequence: l.attempt.sequence, DeliveryCount: l.attempt.count, Rejected: l.rejection != nil,
		})
	}
	return encoded
}

// adopt reports whether a delivery answers a claim. If so, it gets the last report about its job, and all later ones.
func (c *claims) adopt(delivery *lease) bool {
	l := c.awaited[delivery.attempt]
	if l == nil {
		return false
	}
	delete(c.awaited, l.attempt)
	if l.rejection != nil && time.Since(c.renewed) > returnedClaimTime {
		return false
	}
	l.reports, l.deliveryID = delivery.reports, delivery.deliveryID
	ids := []int64{l.deliveryID}
	switch r := l.rejection; {
	case len(r.GetReleased()) > 0:
		l.reports.send(&pb.AckRequest{Released: ids, ReleaseDelayMs: milliseconds(time.Until(l.postponedUntil))})
	case r != nil:
		l.reports.send(&pb.AckRequest{
			Rejected: ids, RedeliveryDelayMs: r.RedeliveryDelayMs, GiveUp: r.GiveUp, Error: r.Error, TimedOut: r.TimedOut, StillRunning: !l.isReported,
		})
	case l.isReported:
		l.reports.acknowledge(l.deliveryID, l.result())
	default:
		l.renew(0)
		l.sendProgress()
	}
	return true
}
