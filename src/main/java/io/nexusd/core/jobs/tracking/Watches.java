package io.nexusd.core.jobs.tracking;

import io.nexusd.bus.TrackedJobs;
import io.nexusd.codec.TrackedStates;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The streams that watch tracked jobs on this node. Each keeps only the latest state of a job until its reader asks. Does no I/O. Not thread-safe. */
public final class Watches {
    private static final int MAX_JOBS = 100_000;

    /** The unread results of one stream. Further ones are looked up again when these are read. */
    private static final int MAX_UNREAD_BYTES = 512 * 1024;

    /** So many results fit into that size. */
    private static final int RESUMED_AT_ONCE = MAX_UNREAD_BYTES / Tracked.MAX_RESULT_BYTES;

    private static final int STATE_BYTES = 300;

    /** One job of a stream. */
    private static final class Watched {
        private Lookups.Lookup lookup;

        /** Tells a new state from a repeated one without keeping it. */
        private int lastHash;
    }

    private static final class Stream {
        private final Map<String, Watched> byId = new HashMap<>();
        private final SequencedMap<String, TrackedState> unread = new LinkedHashMap<>();
        private final SequencedSet<String> deferred = new LinkedHashSet<>();
        private JobQuestion caller;
        private long unreadBytes;
        private boolean isComplete;

        /** Null while the reader is busy. */
        private Consumer<TrackedJobs.States> reader;

        boolean isOver() {
            return isComplete && byId.isEmpty() && unread.isEmpty() && deferred.isEmpty();
        }
    }

    private final Lookups lookups;
    private final LongPredicate hasMemory;
    private final Map<TrackedJobs.Handle, Stream> streams = new HashMap<>();
    private final Set<Stream> due = new LinkedHashSet<>();
    private long bytes;

    Watches(Lookups lookups, LongPredicate hasMemory) {
        this.lookups = lookups;
        this.hasMemory = hasMemory;
    }

    /** Changes the jobs of a stream, which begins with its first change. Returns why that is refused. */
    public Optional<String> change(TrackedJobs.Watch change) {
        Stream stream = streams.computeIfAbsent(change.handle(), first -> new Stream());
        stream.caller = change.caller();
        change.removed().forEach(id -> remove(stream, id));
        change.added().forEach(id -> remove(stream, id));
        if (stream.byId.size()
                                + stream.unread.size()
                                + stream.deferred.size()
                                + change.added().size()
                        > 2 * MAX_JOBS
                || stream.byId.size() + change.added().size() > MAX_JOBS) {
            return Optional.of("one call watches at most " + MAX_JOBS + " jobs; remove some, or use another call");
        }
        if (!change.added().isEmpty()
                && !hasMemory.test((long) Lookups.LOOKUP_BYTES * change.added().size())) {
            return Optional.of("this node has no memory to watch further jobs; watch fewer, or give it more memory");
        }
        change.added().stream().distinct().forEach(id -> add(stream, id));
        stream.isComplete = change.isLast();
        due.add(stream);
        return Optional.empty();
    }

    private void add(Stream stream, String id) {
        String normal = id.toLowerCase(Locale.ROOT);
        if (!Tracked.isId(normal)) {
            setUnread(stream, id, TrackedStates.notFound(id));
            return;
        }
        Watched watched = new Watched();
        stream.byId.put(id, watched);
        watched.lookup = lookups.begin(
                stream.caller.toBuilder().setId(normal).setWatches(true).build(),
                state -> onState(stream, id, watched, state));
    }

    private void remove(Stream stream, String id) {
        Watched watched = stream.byId.remove(id);
        if (watched != null) {
            lookups.end(watched.lookup);
        }
        bytes -= stream.deferred.remove(id) ? STATE_BYTES : 0;
        setUnread(stream, id, null);
    }

    private void onState(Stream stream, String id, Watched watched, TrackedState state) {
        // Two clocks give the time of a delay, so it may differ between equal states.
        int hash = state.toBuilder().clearDueMs().build().toByteString().hashCode();
        if (TrackedStates.endsWatch(state)) {
            stream.byId.remove(id);
        } else if (hash == watched.lastHash) {
            return;
        }
        watched.lastHash = hash;
        if (stream.unreadBytes >= MAX_UNREAD_BYTES
                && state.getResult().getPayload().size() > Tracked.MAX_PROGRESS_BYTES) {
            setUnread(stream, id, null);
            bytes += stream.deferred.add(id) ? STATE_BYTES : 0;
        } else {
            setUnread(
                    stream,
                    id,
                    state.getId().equals(id)
                            ? state
                            : state.toBuilder().setId(id).build());
        }
        due.add(stream);
    }

    /** Sets a state, or with null removes it. */
    private void setUnread(Stream stream, String id, TrackedState state) {
        long change = sizeOf(state) - sizeOf(state == null ? stream.unread.remove(id) : stream.unread.put(id, state));
        stream.unreadBytes += change;
        bytes += change;
    }

    private static long sizeOf(TrackedState state) {
        return state == null ? 0 : STATE_BYTES + state.getSerializedSize();
    }

    /** Replies when a stream has states, or is over. */
    public void next(TrackedJobs.Handle handle, Consumer<TrackedJobs.States> reply) {
        Stream stream = streams.get(handle);
        if (stream == null) {
            reply.accept(new TrackedJobs.States(List.of(), true));
            return;
        }
        stream.reader = reply;
        due.add(stream);
    }

    public void end(TrackedJobs.Handle handle) {
        Stream stream = streams.remove(handle);
        if (stream != null) {
            stream.byId.values().forEach(watched -> lookups.end(watched.lookup));
            bytes -= stream.unreadBytes + (long) STATE_BYTES * stream.deferred.size();
            due.remove(stream);
            if (stream.reader != null) {
                stream.reader.accept(new TrackedJobs.States(List.of(), true));
            }
        }
    }

    boolean isDue() {
        return !due.isEmpty();
    }

    void advance() {
        if (isDue()) {
            List<Stream> ready = List.copyOf(due);
            due.clear();
            ready.stream().filter(stream -> stream.reader != null).forEach(this::serve);
        }
    }

    private void serve(Stream stream) {
        List<TrackedState> page = new ArrayList<>();
        for (long size = 0; size < MAX_UNREAD_BYTES && !stream.unread.isEmpty(); ) {
            Map.Entry<String, TrackedState> next = stream.unread.firstEntry();
            setUnread(stream, next.getKey(), null);
            page.add(next.getValue());
            size += sizeOf(next.getValue());
        }
        for (int i = 0; i < RESUMED_AT_ONCE && stream.unread.isEmpty() && !stream.deferred.isEmpty(); i++) {
            bytes -= STATE_BYTES;
            add(stream, stream.deferred.removeFirst());
        }
        if (!page.isEmpty() || stream.isOver()) {
            Consumer<TrackedJobs.States> reader = stream.reader;
            stream.reader = null;
            reader.accept(new TrackedJobs.States(page, stream.isOver()));
        }
    }

    long bytes() {
        return bytes;
    }
}
