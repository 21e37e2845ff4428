package io.nexusd.core.jobs.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.StoredOutcome;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The outcomes of tracked jobs. An outcome is the successor of its job, in a series that no worker gets. So it reaches the replica in one merge
 * with the end of the job, and is repaired and handed over like a job. It is due when its lifetime ends. Does no I/O. Not thread-safe.
 */
public final class Outcomes {
    /** Follows the tracked jobs of this node. No method may change a job. */
    public interface Observer {
        /** A tracked job in memory has a new state. */
        default void onMoved(Job job) {}

        /** A job is about to get its outcome. The result is when a worker got its last attempt; 0 if that is not known. */
        default long onEnding(JobCopy job, Stage stage) {
            return 0;
        }

        /** The disk and the replica have an outcome. */
        default void onSettled(StoredOutcome outcome) {}
    }

    /** Outcomes that are committed together. */
    final class Batch {
        private final List<Place> places = new ArrayList<>();
        private final List<StoredOutcome> outcomes = new ArrayList<>();
        private final Set<Segment> predecessors = new HashSet<>();
        private final List<Runnable> waits = new ArrayList<>(0);
        private boolean isWritten;

        boolean isEmpty() {
            return places.isEmpty();
        }

        /** To be called in the turn in which their jobs end, and after these ends. */
        void write() {
            places.forEach(place -> replication.write(place.segment(), place.slot()));
            isWritten = true;
            while (!unwritten.isEmpty() && unwritten.element().isWritten) {
                unwritten.remove().waits.forEach(Runnable::run);
            }
        }

        void onCommitted(Durability.Outcome commit) {
            if (commit.isCommitted()) {
                settle();
            } else if (!isEmpty()) {
                replication.durability().awaitSuccess(this::settle);
            }
        }

        private void settle() {
            places.forEach(Outcomes.this::cache);
            for (StoredOutcome outcome : outcomes) {
                settling.computeIfPresent(outcome.getState().getId(), (id, count) -> count == 1 ? null : count - 1);
                observer.onSettled(outcome);
            }
        }
    }

    /** A quick job often ends before its publisher has asked for the result, so the last outcomes stay in memory until the next tick. */
    private static final int CACHED_BYTES = 2 * 1024 * 1024;

    private record Cached(Place place, long bytes) {}

    private final NotePeers peers;
    private final JobDisk disk;
    private final Replication replication;

    /** By id, the number of outcomes that no caller may learn yet. */
    private final Map<String, Integer> settling = new HashMap<>();

    private final Deque<Batch> unwritten = new ArrayDeque<>();
    private final Deque<Cached> cached = new ArrayDeque<>();
    private long cachedBytes;
    private Batch open = new Batch();
    private Observer observer = new Observer() {};

    /** The size of the owned outcomes. */
    private long bytes;

    private long limitBytes = Long.MAX_VALUE / 2;
    private boolean isOverrun;

    Outcomes(NotePeers peers, Replication replication) {
        this.peers = peers;
        this.replication = replication;
        disk = replication.disk();
    }

    public void setObserver(Observer added) {
        observer = added;
    }

    void onMoved(Job job) {
        observer.onMoved(job);
    }

    /** What the state of a job has in every stage. */
    public static TrackedState.Builder describe(JobCopy job) {
        Envelope message = job.message().unpack();
        return TrackedState.newBuilder()
                .setId(message.messageId())
                .setTopic(message.topic())
                .setGroup(SharedFilter.of(job.group()).orElseThrow().declaration())
                .setAttempts(job.deliveries())
                .setError(job.status().error())
                .setPublishedMs(message.timestampMs());
    }

    /** Empty if a record is damaged. */
    public static Optional<StoredOutcome> decode(JobCopy record) {
        Bytes payload = record.message().unpack().payload();
        try {
            return Optional.of(StoredOutcome.parser().parseFrom(payload.array(), payload.offset(), payload.size()));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** Adds the outcome of a job. The caller reserves the place of the job, and ends it with the {@linkplain #takeBatch batch}. */
    void add(JobCopy job, Place place, Ending ending) {
        long keepMs = Tracked.keepMs(job.message());
        long wallMs = disk.wallMs();
        TrackedState.Builder state = describe(job)
                .setStage(ending.stage())
                .setAttempts(Math.max(job.deliveries(), ending.attempts()))
                .setError(ending.error().isEmpty() ? job.status().error() : ending.error())
                .setStartedMs(observer.onEnding(job, ending.stage()))
                .setEndedMs(wallMs)
                .setKeptUntilMs(wallMs + keepMs);
        if (ending.stage() == Stage.DONE) {
            state.setResult(ending.result());
        }
        StoredOutcome outcome = StoredOutcome.newBuilder()
                .setState(state)
                .setPublisher(Tracked.publisherOf(job.message()))
                .build();
        JobCopy record = record(outcome, keepMs);
        bytes += Segment.bytes(record);
        open.places.add(replication.admit(record, Series.Kind.OUTCOME, place));
        open.outcomes.add(outcome);
        open.predecessors.add(place.segment());
        settling.merge(state.getId(), 1, Integer::sum);
    }

    private JobCopy record(StoredOutcome outcome, long keepMs) {
        TrackedState state = outcome.getState();
        Envelope message = new Envelope(
                state.getId(),
                state.getTopic(),
                Bytes.wrap(outcome.toByteArray()),
                "",
                state.getEndedMs(),
                peers.self().value(),
                false,
                "",
                0,
                Map.of(),
                Envelope.NEVER);
        return new JobCopy(
                Tracked.OUTCOMES,
                Packed.of(message.numbered(peers.clock().next())),
                JobStatus.due(0, keepMs, "", peers.clock().nowNs()));
    }

    private void cache(Place place) {
        JobCopy record = place.segment().inMemory(place.slot());
        if (disk.isOn() && record != null) {
            cached.add(new Cached(place, Segment.bytes(record)));
            cachedBytes += cached.getLast().bytes();
            uncacheBeyond(CACHED_BYTES);
        }
    }

    private void uncacheBeyond(long keptBytes) {
        while (cachedBytes > keptBytes) {
            Cached oldest = cached.remove();
            cachedBytes -= oldest.bytes();
            replication.uncache(oldest.place().segment(), oldest.place().slot());
        }
    }

    boolean hasNew() {
        return !open.isEmpty();
    }

    /** The outcomes since the last call. */
    Batch takeBatch() {
        Batch taken = open;
        open = new Batch();
        if (!taken.isEmpty()) {
            unwritten.add(taken);
        }
        return taken;
    }

    /** Runs an action, perhaps at once, when the batches so far have their rows. */
    void whenWritten(Runnable action) {
        if (unwritten.isEmpty()) {
            action.run();
        } else {
            unwritten.getLast().waits.add(action);
        }
    }

    /** Whether jobs of a segment have outcomes, but have yet to end. */
    boolean isEnding(Segment segment) {
        return open.predecessors.contains(segment)
                || unwritten.stream().anyMatch(batch -> batch.predecessors.contains(segment));
    }

    /** Whether a job has an outcome that a kill could still undo. */
    public boolean isSettling(String id) {
        return settling.containsKey(id);
    }

    /** Why no further tracked job is accepted; empty while outcomes have room. */
    public Optional<String> refusal() {
        if (disk.isOn()) {
            return disk.refusal(Tracked.OUTCOMES);
        }
        return bytes < limitBytes
                ? Optional.empty()
                : Optional.of("the outcomes of tracked jobs have their " + limitBytes
                        + " bytes of memory, which is half of jobs.backlog-bytes; publish later, keep outcomes for a shorter time,"
                        + " or give the server a data directory");
    }

    /** Whether the results of accepted jobs have taken the share a second time. Tracked jobs then wait until outcomes have expired. */
    public boolean isOverrun() {
        return isOverrun;
    }

    /** Deletes the outcomes whose lifetime has ended. To be called about once a second. */
    public void tick(JobRules rules) {
        int nowSecond = SegmentIndex.second(peers.clock().nowNs());
        uncacheBeyond(0);
        for (Place place : replication.outcomesExpiredBefore(nowSecond)) {
            replication.end(place.segment(), place.slot());
        }
        bytes = replication.whereabouts().outcomeBytes();
        limitBytes = rules.backlogBytes() / 2;
        // A full directory names no share. Its backlog has to run then, unless results have filled the directory.
        isOverrun = disk.isOn()
                ? bytes > 0
                        && (disk.isRefusing()
                                ? isOverrun
                                : disk.refusal(Storage.Share.RESULTS.group()).isPresent())
                : bytes >= 2 * limitBytes;
    }
}
