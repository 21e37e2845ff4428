package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The copy of the {@link RetainedStore} on disk. Each topic has one row with its message, which has no payload for a tombstone. Lives on the
 * event loop of the router.
 */
final class RetainedRows {
    private final Disk disk;
    private final RetainedStore store;
    /** The topic whose row is being loaded; otherwise null. */
    private String loading;

    /** Whether the store had no room for stored messages. Their rows stay. */
    private boolean hasUnloaded;

    RetainedRows(Disk disk, RetainedStore store) {
        this.disk = disk;
        this.store = store;
    }

    /** Passes the stored messages to {@code offer}, which puts them into the store, and follows the store from now on. */
    Future<Void> load(Consumer<Envelope> offer) {
        store.watch(topic -> {
            if (!topic.equals(loading)) {
                write(topic);
            }
        });
        List<Envelope> cleared = new ArrayList<>();
        hasUnloaded = false;
        return disk.load(Table.RETAINED, row -> {
                    Envelope message = row.message().orElseThrow();
                    if (PresentValues.isMarked(message.messageId())) {
                        // An older release has stored it.
                        disk.delete(Table.RETAINED, message.topic(), 0, 0);
                        return;
                    }
                    if (message.payload().isEmpty()) {
                        cleared.add(message);
                        return;
                    }
                    loadOne(message, offer);
                })
                .onSuccess(v -> restore(cleared));
    }

    private void loadOne(Envelope message, Consumer<Envelope> offer) {
        loading = message.topic();
        offer.accept(message);
        loading = null;
        if (store.tombstones().get(message.topic()) != null) {
            write(message.topic());
        } else {
            hasUnloaded |= !store.has(message.topic());
        }
    }

    boolean hasUnloaded() {
        return hasUnloaded;
    }

    private void restore(List<Envelope> cleared) {
        cleared.sort(Comparator.comparingLong(Envelope::timestampMs));
        long nowMs = System.currentTimeMillis();
        long nowNs = System.nanoTime();
        for (Envelope clearing : cleared) {
            loading = clearing.topic();
            store.offer(clearing, Envelope.published(nowMs - clearing.timestampMs(), nowNs));
        }
        loading = null;
    }

    private void write(String topic) {
        Envelope message = store.held(topic);
        if (message == null || PresentValues.isValue(message)) {
            Version tombstone = store.tombstones().lasting(topic);
            message = tombstone == null ? null : RetainedSync.clearing(tombstone);
        }
        if (message == null) {
            disk.delete(Table.RETAINED, topic, 0, 0);
        } else {
            disk.put(Table.RETAINED, topic, 0, Bytes.EMPTY, message);
        }
    }
}
