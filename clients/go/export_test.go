package nexusd

import "time"

// Age moves the start of a running handler into the past.
func Age(job *Delivery, by time.Duration) {
	job.lease.owner.inbox.mu.Lock()
	defer job.lease.owner.inbox.mu.Unlock()
	job.lease.since = job.lease.since.Add(-by)
}
