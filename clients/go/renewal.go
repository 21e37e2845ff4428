package nexusd

import (
	"context"
	"crypto/rand"
	"log/slog"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	maxRenewedStreams = 1000
	renewalTime       = 15 * time.Second
)

// streamTokens has the token of each open stream of a link, by the id of the stream.
type streamTokens struct{ byID sync.Map }

// add names a new stream, which lasts as long as its context.
func (s *streamTokens) add(ctx context.Context, token string) context.Context {
	id := rand.Text()
	s.byID.Store(id, token)
	context.AfterFunc(ctx, func() { s.byID.Delete(id) })
	return metadata.AppendToOutgoingContext(ctx, "nexusd-stream-id", id)
}

func (s *streamTokens) without(token string) (ids []string) {
	for id, its := range s.byID.Range {
		if its != token && len(ids) < maxRenewedStreams {
			ids = append(ids, id.(string))
		}
	}
	return ids
}

// followToken gives the open streams each new token of the file, until the link is closed.
func (l *link) followToken(life context.Context, logger *slog.Logger) {
	var last string
	var failures, checksToSkip, nextPause int
	for sleep(life, tokenCheckInterval) && l.users.Load() > 0 {
		token, err := l.tokens.read()
		if token != last {
			last, failures, checksToSkip, nextPause = token, 0, 0, 0
		}
		ids := l.streams.without(token)
		if checksToSkip--; len(ids) == 0 || checksToSkip >= 0 {
			continue
		}
		end := endingOf(err)
		if err == nil {
			end = l.renew(life, ids, token)
		}
		if end.code == codes.OK {
			continue
		}
		if !end.isPassing() {
			// A daemon closes a connection after 100 invalid credentials.
			checksToSkip, nextPause = nextPause, 2*nextPause+1
		}
		// The first attempt may have met a stream that was just beginning or ending.
		if failures++; failures == 2 {
			logger.Warn("nexusd: open streams keep their previous token", "reason", end.text)
		}
	}
}

func (l *link) renew(life context.Context, ids []string, token string) ending {
	ctx, cancel := context.WithTimeout(life, renewalTime)
	defer cancel()
	var response pb.RenewTokenResponse
	data, err := l.ask(ctx, service+"RenewToken", &pb.RenewTokenRequest{StreamIds: ids})
	if err == nil {
		err = proto.Unmarshal(data, &response)
	}
	if err != nil {
		return endingOf(err)
	}
	for _, id := range ids {
		if previous, isOpen := l.streams.byID.Load(id); isOpen && !slices.Contains(response.NotRenewed, id) {
			l.streams.byID.CompareAndSwap(id, previous, token)
		}
	}
	if len(response.NotRenewed) > 0 {
		return ending{code: codes.NotFound, text: "the daemon has not found them; is the new token for the same principal?"}
	}
	return endingOf(nil)
}
