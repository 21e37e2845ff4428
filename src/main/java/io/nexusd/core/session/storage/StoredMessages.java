package io.nexusd.core.session.storage;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The messages of all stored sessions. Each has one row, for as long as any session refers to it. Not thread-safe. */
final class StoredMessages {
    /** The key of the rows that belong to no session. It is loaded first. Messages are numbered from 1. */
    static final String KEY = "";

    /** The objects of a message here, and of a reference to it in a session. */
    private static final int MESSAGE_BYTES = 104;

    private static final int REFERENCE_BYTES = 8;
    /** What a queue adds to a message. */
    private static final int QUEUED_BYTES = 100;

    /** One message. */
    static final class Stored {
        final long number;
        final Envelope envelope;
        private int holders;
        private boolean hasRow;
        /** The form in which sessions that were loaded or have arrived share it; null until one needs it. */
        private QueuedMessage shared;

        private Stored(long number, Envelope envelope) {
            this.number = number;
            this.envelope = envelope;
        }

        QueuedMessage as(QueuedMessage.Kind kind, long sequence, long nowNs) {
            if (shared == null || shared.kind() != kind || shared.sequence() != sequence) {
                shared = new QueuedMessage(envelope, sequence, kind, true, nowNs);
            }
            return shared;
        }
    }

    private final Disk disk;
    private final Map<Object, Stored> byId = new HashMap<>();
    /** Those with a row and no holder. */
    private Set<Stored> unheld = new LinkedHashSet<>();

    private long lastNumber;
    private long references;
    private long queuedBytes;

    StoredMessages(Disk disk) {
        this.disk = disk;
    }

    /** A directory of an earlier release may have messages without an id. */
    private static Object id(Envelope message) {
        // A sidecar chooses the ids of its messages, and must not get that of another topic in return.
        return message.messageId().isEmpty() ? message : Map.entry(message.messageId(), message.topic());
    }

    Stored onLoaded(long number, Envelope message) {
        Stored loaded = new Stored(number, message);
        loaded.hasRow = true;
        lastNumber = Math.max(lastNumber, number);
        byId.put(id(message), loaded);
        unheld.add(loaded);
        return loaded;
    }

    /** Null if the message is not here. */
    Stored find(Envelope message) {
        return byId.get(id(message));
    }

    /** Whether a session has a message in memory. */
    boolean isHeld(Envelope message) {
        Stored found = find(message);
        return found != null && found.holders > 0;
    }

    /** Adds a holder to a message, which is added if {@link #find} has returned null. */
    Stored hold(Stored found, Envelope message) {
        Stored held = found;
        if (held == null) {
            held = new Stored(++lastNumber, message);
            byId.put(id(message), held);
        }
        queuedBytes += held.holders == 0 ? queuedBytes(held.envelope) : 0;
        if (held.holders++ == 0 && held.hasRow) {
            unheld.remove(held);
        }
        references++;
        return held;
    }

    void release(Stored message) {
        references--;
        if (--message.holders > 0) {
            return;
        }
        queuedBytes -= queuedBytes(message.envelope);
        if (message.hasRow) {
            unheld.add(message);
        } else {
            byId.remove(id(message.envelope));
        }
    }

    /** Writes a message unless it has a row. */
    void write(Stored message) {
        if (!message.hasRow) {
            message.hasRow = true;
            disk.put(Table.SESSIONS, KEY, message.number, Bytes.EMPTY, message.envelope);
        }
    }

    void deleteUnheld() {
        if (!unheld.isEmpty()) {
            for (Stored message : unheld) {
                byId.remove(id(message.envelope), message);
                disk.delete(Table.SESSIONS, KEY, message.number, message.number);
            }
            unheld = new LinkedHashSet<>();
        }
    }

    /** The memory beside the messages themselves, which their sessions are charged for. */
    long bytes() {
        return (long) MESSAGE_BYTES * byId.size() + REFERENCE_BYTES * references;
    }

    /** The memory of a message in a queue. */
    static long queuedBytes(Envelope message) {
        // The encoding of a large message from a log copies it.
        int copies = QueuedMessage.isLarge(message) && message.encoded().isEmpty() ? 2 : 1;
        return copies * (Heap.ofArray(message.memoryBytes()) + QUEUED_BYTES);
    }

    /** The memory that the messages take in the queues of their sessions. */
    long queuedBytes() {
        return queuedBytes + REFERENCE_BYTES * references;
    }
}
