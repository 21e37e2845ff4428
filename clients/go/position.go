package nexusd

import (
	"maps"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const recentMessages = 4096

// position is the point from which a subscription is resumed: the last position that a daemon has sent, and the highest
// number of each source since then.
type position struct {
	token        string
	bySource     map[string]uint64
	recent       ring
	beforeResume map[string]bool
}

func newPosition() *position {
	return &position{bySource: map[string]uint64{}, recent: ring{limit: recentMessages}}
}

func (p *position) moveTo(token string) {
	p.token = token
	clear(p.bySource)
}

func (p *position) begin(token string) {
	p.moveTo(token)
	p.beforeResume = make(map[string]bool, len(p.recent.ids))
	for _, id := range p.recent.ids {
		p.beforeResume[id] = true
	}
}

// pass notes live or replayed messages.
func (p *position) pass(messages []Delivery, all []numbers) {
	for i := range messages {
		m, n := &messages[i], &all[i]
		p.recent.add(m.ID)
		isExceededByNext := i+1 < len(all) && all[i+1].sourceSequence > n.sourceSequence && all[i+1].source == n.source
		if p.token != "" && !isExceededByNext && n.sourceSequence > p.bySource[n.source] {
			p.bySource[n.source] = n.sourceSequence
		}
	}
}

func (p *position) resumeRequest(id string, options *pb.SubscribeRequest) *pb.ResumeSubscribeRequest {
	request := &pb.ResumeSubscribeRequest{
		SubscriptionId:        id,
		Topics:                options.Topics,
		Options:               proto.CloneOf(options),
		Position:              p.token,
		LastSequencePerSource: maps.Clone(p.bySource),
	}
	request.Options.AwaitInterestMs = 0
	return request
}

// ring keeps the last ids.
type ring struct {
	ids         []string
	limit, next int
}

// add returns the id that it replaces, if any.
func (r *ring) add(id string) (oldest string) {
	if len(r.ids) < r.limit {
		r.ids = append(r.ids, id)
		return ""
	}
	oldest, r.ids[r.next] = r.ids[r.next], id
	if r.next++; r.next == r.limit {
		r.next = 0
	}
	return oldest
}
