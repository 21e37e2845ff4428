package io.nexusd.core.session.queue;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The writes to subscribers that have not left this process. It charges them, and paces further writes by their sum: from a quarter of the
 * allowance on each stream has one small write at a time, and from half of it on large messages wait. Lives on the event loop of the
 * sessions.
 */
public final class UnsentWrites {
    /** The maximum size of one write, unless a single message is larger. It is also the approximate buffer of a stream. */
    private static final int WRITE_BYTES = 64 * 1024;

    private static final int SMALL_WRITE_BYTES = 4 * 1024;

    /** The buffers and promises of a write. */
    private static final int WRITE_OVERHEAD_BYTES = 512;

    /** The writes of one stream, the oldest first. */
    private static final class Stream {
        final SubscriberSink sink;
        final Deque<Write> writes = new ArrayDeque<>(2);
        long bytes;
        boolean isAborted;

        /** Null unless the session waits until these writes have left. */
        Runnable waiting;

        Stream(SubscriberSink sink) {
            this.sink = sink;
        }
    }

    /** One write: the size of its copies, and the large messages whose bytes it shares. */
    private static final class Write {
        final long ownBytes;
        final long allBytes;
        final List<QueuedMessage> shared;
        final long writtenNs;

        Write(long ownBytes, long allBytes, List<QueuedMessage> shared, long writtenNs) {
            this.ownBytes = ownBytes;
            this.allBytes = allBytes;
            this.shared = shared;
            this.writtenNs = writtenNs;
        }
    }

    private final QueueMemory memory;
    private final Executor loop;
    private final IdentityHashMap<SubscriberSink, Stream> streams = new IdentityHashMap<>();

    /** The sessions whose next message is large. */
    private final Set<Runnable> waitingForRoom = new LinkedHashSet<>();

    private long bytes;

    /** Creates the writes of sessions whose event loop runs the tasks of this executor in later turns. */
    public UnsentWrites(QueueMemory memory, Executor loop) {
        this.memory = memory;
        this.loop = loop;
    }

    /**
     * The size of the next write to a sink.
     *
     * @param isNextLarge whether the next message is large, and not being written to another sink
     * @param flush runs when a session that gets 0 should ask again
     */
    public int room(SubscriberSink sink, BooleanSupplier isNextLarge, Runnable flush) {
        if (bytes <= memory.allowance() / 4) {
            return WRITE_BYTES;
        }
        Stream stream = streams.get(sink);
        if (stream != null) {
            stream.waiting = flush;
            return 0;
        }
        if (!isFull()) {
            return SMALL_WRITE_BYTES;
        }
        if (isNextLarge.getAsBoolean()) {
            waitingForRoom.add(flush);
            return 0;
        }
        // One message, because a large one may follow.
        return 1;
    }

    public boolean isFull() {
        return bytes > memory.allowance() / 2;
    }

    /**
     * Charges the last write to a sink until it has left. A write that fails ends its stream.
     *
     * @param onDone learns whether the write has succeeded; null for nobody
     */
    public void add(SubscriberSink sink, List<? extends SubscriberEvent> events, Consumer<Boolean> onDone, long nowNs) {
        Future<?> sent = sink.lastWrite();
        if (sent.succeeded()) {
            if (onDone != null) {
                onDone.accept(true);
            }
            return;
        }
        Write write = charge(sink, events, nowNs);
        Stream stream = streams.computeIfAbsent(sink, Stream::new);
        stream.writes.add(write);
        stream.bytes += write.allBytes;
        sent.onComplete(result -> loop.execute(() -> {
            if (result.failed()) {
                abort(stream, SubscriberSink.Abort.WRITE_FAILED);
            }
            if (onDone != null) {
                onDone.accept(result.succeeded());
            }
            release(stream, write);
        }));
    }

    private Write charge(SubscriberSink sink, List<? extends SubscriberEvent> events, long nowNs) {
        long ownBytes = WRITE_OVERHEAD_BYTES;
        long sharedBytes = 0;
        List<QueuedMessage> shared = List.of();
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i) instanceof QueuedMessage message) {
                ownBytes += sink.copiedBytes(message);
                if (message.isLarge()) {
                    shared = shared.isEmpty() ? new ArrayList<>(1) : shared;
                    shared.add(message);
                    sharedBytes += message.bytes();
                    memory.onAdded(message);
                    bytes += message.beginWrite();
                }
            }
        }
        memory.charge(ownBytes);
        bytes += ownBytes;
        return new Write(ownBytes, ownBytes + sharedBytes, shared, nowNs);
    }

    private void release(Stream stream, Write write) {
        memory.charge(-write.ownBytes);
        bytes -= write.ownBytes;
        for (QueuedMessage message : write.shared) {
            bytes -= message.endWrite();
            memory.onRemoved(message);
        }
        stream.bytes -= write.allBytes;
        stream.writes.remove(write);
        if (stream.writes.isEmpty()) {
            streams.remove(stream.sink);
            if (stream.waiting != null) {
                stream.waiting.run();
            }
        }
        while (!isFull() && !waitingForRoom.isEmpty()) {
            Runnable next = waitingForRoom.iterator().next();
            waitingForRoom.remove(next);
            next.run();
        }
    }

    /** Forgets a session that has ended. */
    public void remove(Runnable flush) {
        waitingForRoom.remove(flush);
    }

    /** Ends the largest streams that have taken no write since this time, until the others fit; returns their number. */
    public int abortStalled(long sinceNs) {
        long excess = bytes - memory.allowance() / 8 * 3;
        List<Stream> stalled = new ArrayList<>();
        for (Stream stream : streams.values()) {
            if (stream.isAborted) {
                excess -= stream.bytes;
            } else if (stream.writes.element().writtenNs - sinceNs <= 0) {
                stalled.add(stream);
            }
        }
        stalled.sort(Comparator.comparingLong(stream -> -stream.bytes));
        int aborted = 0;
        for (; aborted < stalled.size() && excess > 0; aborted++) {
            excess -= stalled.get(aborted).bytes;
            abort(stalled.get(aborted), SubscriberSink.Abort.NO_MEMORY);
        }
        return aborted;
    }

    private static void abort(Stream stream, SubscriberSink.Abort reason) {
        if (!stream.isAborted) {
            stream.isAborted = true;
            stream.sink.abort(reason);
        }
    }
}
