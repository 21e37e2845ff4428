package nexusd

import (
	"maps"
	"slices"
	"time"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	maxClaims = 10_000
	// The reports beyond one for each handler that may be lost with a stream.
	unansweredReports = 256
	// A returned job may run again with the same attempt, also elsewhere: when its postponement is over, or after the
	// retry of an operator. So a postponed job is claimed until it is due, and a rejected one for this time.
	rejectedClaimTime = 30 * time.Second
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
	c.awaited = map[attempt]*lease{}
	all = all[max(0, len(all)-maxClaims):]
	for _, l := range all {
		c.awaited[l.attempt] = l
	}
	maps.DeleteFunc(c.awaited, func(_ attempt, l *lease) bool { return l.isClaimOver() })
	// Of several runs with one attempt, only the last is claimed.
	all = slices.DeleteFunc(all, func(l *lease) bool { return c.awaited[l.attempt] != l })
	encoded := make([]*pb.JobClaim, 0, len(all))
	for _, l := range all {
		encoded = append(encoded, &pb.JobClaim{
			SourceNodeId: l.attempt.source, SourceSequence: l.attempt.sequence, DeliveryCount: l.attempt.count, Rejected: l.rejection != nil,
		})
	}
	return encoded
}

func (l *lease) isClaimOver() bool {
	return !l.claimedUntil.IsZero() && time.Now().After(l.claimedUntil)
}

// adopt reports whether a delivery answers a claim. If so, it gets the last report about its job, and all later ones.
func (c *claims) adopt(delivery *lease) bool {
	l := c.awaited[delivery.attempt]
	if l == nil {
		return false
	}
	delete(c.awaited, l.attempt)
	if len(l.rejection.GetRejected()) > 0 && l.isClaimOver() {
		return false
	}
	l.reports, l.deliveryID = delivery.reports, delivery.deliveryID
	ids := []int64{l.deliveryID}
	switch r := l.rejection; {
	case len(r.GetReleased()) > 0:
		l.reports.send(&pb.AckRequest{Released: ids, ReleaseDelayMs: milliseconds(time.Until(l.claimedUntil))})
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
