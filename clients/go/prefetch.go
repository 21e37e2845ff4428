package nexusd

import "time"

const (
	prefetchSamples     = 32
	prefetchAhead       = 20 * time.Millisecond
	maxPrefetchMessages = 255
	maxPrefetchBytes    = 512 << 10
)

// prefetch has the number of deliveries that handlers will start soon, by the last ones. It is 0 until enough were measured.
type prefetch struct {
	messages       int32
	samples, bytes int64
	total          time.Duration
}

// measure notes a finished handler. The number changes only by a factor of 2 or more, so that few changes are sent.
func (p *prefetch) measure(duration time.Duration, bytes int, concurrency int32) {
	p.total += duration
	p.bytes += int64(bytes)
	if p.samples++; p.samples < prefetchSamples {
		return
	}
	byTime := int64(prefetchAhead * prefetchSamples * time.Duration(concurrency) / max(1, p.total))
	wanted := int32(min(maxPrefetchMessages, byTime, maxPrefetchBytes*prefetchSamples/max(1, p.bytes)))
	if 2*wanted > p.messages && wanted < 2*p.messages {
		wanted = p.messages
	}
	*p = prefetch{messages: wanted}
}
