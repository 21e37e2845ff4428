package nexusd

import (
	"cmp"
	"maps"

	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	recentMessages    = 4096
	maxNumberedTopics = 10_000
)

// position is the point from which a subscription is resumed: one in the mesh, and for a daemon without positions the
// numbers that only this daemon knows.
type position struct {
	token         string
	bySource      map[string]uint64
	byTopic       map[string]int64
	address, node string
	lastLiveID    string
	recent        ring
	beforeResume  map[string]bool
}

func newPosition() *position {
	return &position{bySource: map[string]uint64{}, byTopic: map[string]int64{}, recent: ring{limit: recentMessages}}
}

func (p *position) moveTo(token string) {
	p.token = token
	clear(p.bySource)
}

func (p *position) begin(info *pb.SubscriptionInfo, address string) {
	p.moveTo(info.Position)
	p.beforeResume = make(map[string]bool, len(p.recent.ids))
	for _, id := range p.recent.ids {
		p.beforeResume[id] = true
	}
	if p.token != "" || info.MissedMessageCount < 0 || p.address != address || p.node != info.NodeId {
		clear(p.byTopic)
	}
	p.address, p.node = address, info.NodeId
}

// pass notes live or replayed messages.
func (p *position) pass(messages []Delivery, all []numbers, isLive bool) {
	for i := range messages {
		m, n := &messages[i], &all[i]
		p.recent.add(m.ID)
		if isLive && n.topicSequence != 0 {
			p.lastLiveID = m.ID
		}
		if p.token == "" {
			if n.topicSequence != 0 && (len(p.byTopic) < maxNumberedTopics || p.byTopic[m.Topic] != 0) {
				p.byTopic[m.Topic] = n.topicSequence
			}
			continue
		}
		isExceededByNext := i+1 < len(all) && all[i+1].sourceSequence > n.sourceSequence && all[i+1].source == n.source
		if !isExceededByNext && n.sourceSequence > p.bySource[n.source] {
			p.bySource[n.source] = n.sourceSequence
		}
	}
}

func (p *position) resumeRequest(id string, options *pb.SubscribeRequest, address string) *pb.ResumeSubscribeRequest {
	request := &pb.ResumeSubscribeRequest{
		SubscriptionId:        id,
		Topics:                options.Topics,
		Options:               proto.CloneOf(options),
		GapRecoveryMode:       pb.GapRecoveryMode_GAP_RECOVERY_REPLAY_BUFFER,
		Position:              p.token,
		LastSequencePerSource: maps.Clone(p.bySource),
		// Without a message, the start of the subscription is the position.
		LastMessageId: cmp.Or(p.lastLiveID, id),
	}
	request.Options.AwaitInterestMs = 0
	if address == p.address {
		request.LastSequencePerTopic = maps.Clone(p.byTopic)
	}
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
