package nexusd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	pb "nexusd.io/nexusd/internal/generated"
)

const (
	maxResultBytes        = 65_536
	maxProgressBytes      = 1024
	maxContentTypeBytes   = 256
	progressInterval      = 100 * time.Millisecond
	rememberedResultBytes = 16 << 20
	jsonType              = "application/json"
)

// tracking is what a worker knows about the delivery of a tracked job. The mutex of the inbox guards it.
type tracking struct {
	result *JobOutput
	// Why the result cannot be sent, so that the job fails.
	resultFailure error

	progress            *JobOutput
	progressSent        time.Time
	isProgressScheduled bool
	hasWarned           bool
}

func (d *Delivery) isTracked() bool {
	return d.lease != nil && d.lease.owner.isInGroup && d.Headers[keepHeader] != "" && d.Headers[trackedByHeader] != ""
}

// SetResult sets the result that a tracked job keeps when it is acknowledged. The payload is copied. One above 65,536
// bytes fails the job without a retry. It has no effect on other messages.
func (d *Delivery) SetResult(payload []byte, contentType string) {
	if !d.isTracked() {
		return
	}
	var result *JobOutput
	var failure error
	switch {
	case len(payload) > maxResultBytes:
		failure = fmt.Errorf("the result has %d bytes; the limit is %d; store it elsewhere, and set its address", len(payload), maxResultBytes)
	case len(contentType) > maxContentTypeBytes || !utf8.ValidString(contentType):
		failure = fmt.Errorf("the content type of the result is %.64q; it must be UTF-8 of at most %d bytes", contentType, maxContentTypeBytes)
	default:
		result = &JobOutput{bytes.Clone(payload), contentType}
	}
	d.lease.setResult(result, failure)
}

// SetResultJSON is [Delivery.SetResult] with a value in JSON. A value that cannot be encoded fails the job without a retry.
func (d *Delivery) SetResultJSON(value any) {
	if !d.isTracked() {
		return
	}
	if payload, err := json.Marshal(value); err == nil {
		d.SetResult(payload, jsonType)
	} else {
		d.lease.setResult(nil, fmt.Errorf("the result cannot be encoded as JSON: %w", err))
	}
}

// Progress states the progress of a tracked job: a []byte, a string, or another value as JSON, of up to 1,024 bytes.
// It does not block, and has no effect on other messages.
func (d *Delivery) Progress(value any) {
	if !d.isTracked() {
		return
	}
	var progress JobOutput
	err := protected(func() (err error) {
		switch value := value.(type) {
		case []byte:
			progress.Payload = bytes.Clone(value)
		case string:
			progress.Payload = []byte(value)
		default:
			progress.ContentType = jsonType
			progress.Payload, err = json.Marshal(value)
		}
		return err
	})
	if len(progress.Payload) > maxProgressBytes {
		err = fmt.Errorf("it has %d bytes; the limit is %d; send less", len(progress.Payload), maxProgressBytes)
	}
	d.lease.setProgress(&progress, err)
}

// IsCancelled reports whether the job is cancelled. The context of a [Handler] then ends too, with [ErrCancelled].
func (d *Delivery) IsCancelled() bool {
	if d.lease == nil {
		return false
	}
	d.lease.owner.inbox.mu.Lock()
	defer d.lease.owner.inbox.mu.Unlock()
	return d.lease.isCancelled
}

// tracked creates the state when it is first needed, so that other deliveries do not pay for it.
func (l *lease) tracked() *tracking {
	if l.tracking == nil {
		l.tracking = &tracking{}
	}
	return l.tracking
}

func (l *lease) result() *JobOutput {
	if l.tracking == nil {
		return nil
	}
	return l.tracking.result
}

func (l *lease) setResult(result *JobOutput, failure error) {
	l.owner.inbox.mu.Lock()
	defer l.owner.inbox.mu.Unlock()
	// A reader may acknowledge a job after its timeout. The next delivery here then takes the result.
	if !l.isReported || l.rejection != nil {
		l.tracked().result, l.tracked().resultFailure = result, failure
	}
}

// setProgress sends the first value at once, and then the latest one of each interval.
func (l *lease) setProgress(progress *JobOutput, failure error) {
	b := l.owner.inbox
	b.mu.Lock()
	defer b.mu.Unlock()
	t := l.tracked()
	if failure != nil {
		if !t.hasWarned {
			t.hasWarned = true
			b.logger.Warn("nexusd: a progress is dropped", "error", failure, "id", l.messageID)
		}
		return
	}
	t.progress = progress
	switch wait := progressInterval - time.Since(t.progressSent); {
	case t.isProgressScheduled:
	case wait > 0:
		t.isProgressScheduled = true
		time.AfterFunc(wait, func() {
			b.mu.Lock()
			defer b.mu.Unlock()
			t.isProgressScheduled = false
			l.sendProgress()
		})
	default:
		l.sendProgress()
	}
}

func (l *lease) sendProgress() {
	if t := l.tracking; t != nil && t.progress != nil && !l.isReported {
		t.progressSent = time.Now()
		l.reports.send(&pb.AckRequest{Progress: []*pb.JobOutput{t.progress.about(l.deliveryID)}})
	}
}

func (o *JobOutput) about(deliveryID int64) *pb.JobOutput {
	return &pb.JobOutput{Payload: o.Payload, ContentType: o.ContentType, DeliveryId: deliveryID}
}

// cancel notes that the jobs of these deliveries of the current stream are cancelled.
func (s *leases) cancel(deliveryIDs []int64) {
	s.inbox.mu.Lock()
	defer s.inbox.mu.Unlock()
	slices.Sort(deliveryIDs)
	isNamed := func(l *lease) bool {
		_, found := slices.BinarySearch(deliveryIDs, l.deliveryID)
		return found && l.reports == s.current
	}
	var released []int64
	for i := range s.inbox.chunks {
		c := &s.inbox.chunks[i]
		c.messages = slices.DeleteFunc(c.messages, func(m Delivery) bool {
			if isNamed(m.lease) {
				released = append(released, m.lease.deliveryID)
				return true
			}
			return false
		})
	}
	if len(released) > 0 {
		s.dropEmptyChunks()
		s.state(s.stated, released)
	}
	for l := range s.running {
		if isNamed(l) && !l.isReported {
			if l.isCancelled = true; l.work != nil {
				l.work.end(ErrCancelled)
			}
		}
	}
}

// recentResults has the results of the last acknowledged jobs, for those that come again. A job whose result is
// forgotten runs again.
type recentResults struct {
	byID  map[string]*JobOutput
	order []string
	bytes int
}

func (r *recentResults) add(id string, result *JobOutput) {
	if r.byID[id] != nil {
		return
	}
	r.byID[id], r.order, r.bytes = result, append(r.order, id), r.bytes+len(result.Payload)
	for r.bytes > rememberedResultBytes || len(r.order) > rememberedIDs {
		oldest := shift(&r.order)
		r.bytes -= len(r.byID[oldest].Payload)
		delete(r.byID, oldest)
	}
}
