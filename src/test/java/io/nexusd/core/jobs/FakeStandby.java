package io.nexusd.core.jobs;

import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A standby that records what it gets, and answers at once unless it lags. */
public final class FakeStandby implements Replicator {
    public final List<Replica> added = new ArrayList<>();
    public final List<JobStatus> changed = new ArrayList<>();
    public final List<JobId> removed = new ArrayList<>();
    public Kept kept = Kept.ON_DISK;
    public boolean keepsOptions = true;
    public boolean lags;
    public boolean isDeclining;
    private final Deque<Consumer<Kept>> waiting = new ArrayDeque<>();

    public void catchUp() {
        lags = false;
        while (!waiting.isEmpty()) {
            waiting.remove().accept(kept);
        }
    }

    @Override
    public void onAdded(Replica replica) {
        added.add(replica);
    }

    @Override
    public void onChanged(Job job, JobStatus status) {
        changed.add(status);
    }

    @Override
    public void onRemoved(Job job) {
        removed.add(job.id);
    }

    @Override
    public void whenCopied(Consumer<Kept> proceed) {
        if (lags) {
            waiting.add(proceed);
        } else {
            proceed.accept(kept);
        }
    }

    @Override
    public void whenCopiedOrLagging(Consumer<Kept> proceed) {
        proceed.accept(lags ? Kept.NOWHERE : kept);
    }

    @Override
    public void whenReceived(Runnable proceed) {
        whenCopied(any -> proceed.run());
    }

    @Override
    public boolean canStore() {
        return isDeclining || kept == Kept.ON_DISK;
    }

    @Override
    public Optional<NodeId> node() {
        return Optional.of(new NodeId("standby")).filter(any -> canCopy());
    }

    @Override
    public boolean keepsOptions() {
        return keepsOptions;
    }

    @Override
    public boolean canCopy() {
        return kept != Kept.NOWHERE;
    }

    @Override
    public int copies() {
        return canCopy() ? 2 : 1;
    }
}
