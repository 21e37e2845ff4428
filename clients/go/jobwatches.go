package nexusd

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	maxWatchedJobs     = 100_000
	idsPerWatchRequest = 4000
	// The time for which a stream without jobs stays open for the next one.
	watchLingerTime = time.Second
)

// watcher is one reader of a job. It keeps only the latest state.
type watcher struct {
	id       string
	changed  broadcast
	latest   *pb.TrackedJob
	isUnread bool
	failure  error
}

// jobWatches is the one stream on which a client watches all its tracked jobs. Each new stream gets all ids again.
type jobWatches struct {
	connector *connector

	mu       sync.Mutex
	changed  broadcast
	watchers map[string]map[*watcher]bool
	// The ids that the stream has yet to add (true) or to remove (false). It is nil without a stream.
	unsent    map[string]bool
	isRunning bool
}

func (j *jobWatches) add(id string) (*watcher, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.watchers[id] == nil {
		if len(j.watchers) >= maxWatchedJobs {
			return nil, fmt.Errorf("%w: this client watches %d jobs, which is the limit; end some watches first", ErrRefused, maxWatchedJobs)
		}
		j.watchers[id] = map[*watcher]bool{}
	}
	w := &watcher{id: id}
	j.watchers[id][w] = true
	// Also for a job that is watched already: the daemon then repeats its state.
	j.tell(id, true)
	if !j.isRunning {
		j.isRunning = true
		go j.run()
	}
	return w, nil
}

func (j *jobWatches) remove(w *watcher) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if others := j.watchers[w.id]; others[w] {
		if delete(others, w); len(others) == 0 {
			delete(j.watchers, w.id)
			j.tell(w.id, false)
		}
	}
}

// next waits for a state that the watcher has not had.
func (j *jobWatches) next(ctx context.Context, w *watcher) (*pb.TrackedJob, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !w.changed.await(ctx, &j.mu, func() bool { return w.isUnread || w.failure != nil }) {
		return nil, ctx.Err()
	}
	if !w.isUnread {
		return nil, w.failure
	}
	w.isUnread = false
	return w.latest, nil
}

func (j *jobWatches) tell(id string, isAdded bool) {
	if j.unsent != nil {
		j.unsent[id] = isAdded
		j.changed.wakeAll()
	}
}

func (j *jobWatches) isNeeded() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.watchers) > 0
}

// goesOn ends all watches if there is a failure, and reports whether another stream is needed.
func (j *jobWatches) goesOn(failure error) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	if failure != nil {
		for _, watchers := range j.watchers {
			for w := range watchers {
				w.failure = failure
				w.changed.wakeAll()
			}
		}
		clear(j.watchers)
	}
	j.isRunning = len(j.watchers) > 0
	return j.isRunning
}

func (j *jobWatches) run() {
	life := j.connector.life
	var failure error
	var delay time.Duration
	for wasAnswered := false; j.goesOn(failure); {
		l := j.connector.acquire(life, j.isNeeded)
		if l == nil {
			if life.Err() != nil {
				failure = ErrClosed
			}
			continue
		}
		isAnswered, end := j.read(life, l)
		l.release()
		if isAnswered {
			wasAnswered, delay = true, 0
		}
		switch {
		case life.Err() != nil:
			failure = ErrClosed
		case end.isPassing():
			j.connector.retire(l, end)
		case !end.isOK() && !(wasAnswered && end.mayPassAfterAnswer()):
			failure = jobRefusal(end)
		}
		if failure == nil {
			sleep(life, delay/2+rand.N(delay/2+1))
			delay = min(maxStandingDelay, max(firstStandingDelay, 2*delay))
		}
	}
}

func (j *jobWatches) read(life context.Context, l *link) (isAnswered bool, end ending) {
	var writer sync.WaitGroup
	defer writer.Wait()
	ctx, cancel := context.WithCancel(life)
	defer cancel()
	stream, _, err := l.open(ctx, "WatchJobs")
	if err == nil {
		writer.Go(func() { j.write(ctx, stream) })
	}
	for err == nil {
		var data encoded
		var response pb.WatchJobsResponse
		if err = stream.RecvMsg(&data); err != nil {
			break
		}
		if !isAnswered {
			isAnswered = true
			j.connector.confirm(l)
		}
		if err = proto.Unmarshal(data, &response); err == nil {
			j.onStates(response.Jobs)
		}
	}
	return isAnswered, endingOf(err)
}

// write half-closes the stream when it is idle. The daemon then ends the call, since no job is left.
func (j *jobWatches) write(ctx context.Context, stream grpc.ClientStream) {
	j.mu.Lock()
	j.unsent = make(map[string]bool, len(j.watchers))
	for id := range j.watchers {
		j.unsent[id] = true
	}
	j.mu.Unlock()
	for added, removed := j.take(ctx); len(added)+len(removed) > 0; added, removed = j.take(ctx) {
		// After a failure to send, the next read has the status. Removals come first, so that the daemon never counts
		// more jobs than the client.
		for ids := range slices.Chunk(removed, idsPerWatchRequest) {
			_ = stream.SendMsg(&pb.WatchJobsRequest{Remove: ids})
		}
		for ids := range slices.Chunk(added, idsPerWatchRequest) {
			_ = stream.SendMsg(&pb.WatchJobsRequest{Add: ids})
		}
	}
	_ = stream.CloseSend()
}

// take returns nothing when the stream is to end.
func (j *jobWatches) take(ctx context.Context) (added, removed []string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.changed.await(ctx, &j.mu, func() bool { return len(j.unsent) > 0 || len(j.watchers) == 0 })
	linger, cancel := context.WithTimeout(ctx, watchLingerTime)
	defer cancel()
	if !j.changed.await(linger, &j.mu, func() bool { return len(j.unsent) > 0 }) || ctx.Err() != nil {
		j.unsent = nil
		return nil, nil
	}
	for id, isAdded := range j.unsent {
		if isAdded {
			added = append(added, id)
		} else {
			removed = append(removed, id)
		}
	}
	j.unsent = map[string]bool{}
	return added, removed
}

func (j *jobWatches) onStates(jobs []*pb.TrackedJob) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, job := range jobs {
		for w := range j.watchers[job.Id] {
			if !proto.Equal(job, w.latest) {
				w.latest, w.isUnread = job, true
				w.changed.wakeAll()
			}
		}
		if isLast(job) {
			delete(j.watchers, job.Id)
		} else if j.watchers[job.Id] == nil {
			// An addition has crossed the last state, so the daemon would keep the job and the stream.
			j.tell(job.Id, false)
		}
	}
	if len(j.watchers) == 0 {
		j.changed.wakeAll()
	}
}
