package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.mapping.Decision;
import io.nexusd.bridge.mapping.Skipped;
import io.nexusd.bridge.mapping.TableMapper;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.client.NexusdException;
import io.nexusd.client.RetainedMessage;
import io.nexusd.client.RetainedVersion;
import io.nexusd.model.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Restores the retained messages of a table in the mesh: first all of them, then those that other programs write. The daemon decides which
 * version of a message is the newest. Runs on the thread of the route.
 */
final class TableReader {
    /** Passes retained messages to the daemon; completes with the versions that it has then. */
    @FunctionalInterface
    interface Restorer {
        CompletionStage<List<RetainedVersion>> restore(List<RetainedMessage> messages);
    }

    /** The number of connections to daemons so far. After another one, the mesh may have lost everything. */
    @FunctionalInterface
    interface Connections {
        long count();
    }

    /** The other half of the route. */
    interface Listener {
        /** Every record of the table has been restored, or was not needed. */
        void onLoaded();

        /** The mesh has cleared the topic of a record later than it was written. */
        void onCleared(String topic, RetainedVersion version);
    }

    private static final long IDLE_MS = 50;
    private static final int MAX_MESSAGES = 500;
    /** The size of the payloads of a request, unless the first one is larger. */
    private static final int MAX_BYTES = 256 * 1024;

    private final RouteThread thread;
    private final RouteSettings settings;
    private final TableMapper mapper;
    private final Engine engine;
    private final Restorer restorer;
    private final Connections connections;
    private final StoredVersions versions;
    private final Ledger ledger;
    private final RouteHealth health;
    private final Listener listener;
    private final Backoff backoff = RouteThread.backoff();
    /** Records that were read and not restored. */
    private final Deque<InboundRecord> waiting = new ArrayDeque<>();
    /** The parts of a batch that the daemon has refused. They are halved until the record at fault is alone. */
    private final Deque<List<RetainedMessage>> suspects = new ArrayDeque<>();
    /** Null without a connection. */
    private Table table;

    /** The connection over which the table is restored; below 0 until it is known. */
    private long connection;

    private boolean loading;
    private boolean closed;
    /** The number of starts. What an earlier one has scheduled has no effect. */
    private int run;

    TableReader(
            RouteThread thread,
            RouteSettings settings,
            Engine engine,
            Restorer restorer,
            Connections connections,
            StoredVersions versions,
            Ledger ledger,
            RouteHealth health,
            Listener listener) {
        this.thread = thread;
        this.settings = settings;
        mapper = new TableMapper(settings);
        this.engine = engine;
        this.restorer = restorer;
        this.connections = connections;
        this.versions = versions;
        this.ledger = ledger;
        this.health = health;
        this.listener = listener;
    }

    /** Reads the table from its beginning. */
    void start() {
        run++;
        disconnect();
        waiting.clear();
        suspects.clear();
        versions.restart();
        loading = true;
        connection = -1;
        step(run);
    }

    /** Whether the daemon that has got everything is still connected, without an interruption. */
    boolean isSameConnection() {
        return connections.count() == connection;
    }

    /** Whether the table has been read, and its changes are followed. */
    boolean isFollowing() {
        return table != null && !loading;
    }

    private void noteConnection() {
        if (connection < 0) {
            connection = connections.count();
        }
    }

    void close() {
        closed = true;
        disconnect();
        health.closed();
    }

    private void step(int started) {
        if (closed || started != run) {
            return;
        }
        try {
            if (table == null) {
                table = engine.openTable(settings);
            }
            if (waiting.isEmpty()) {
                waiting.addAll(table.poll());
                health.hazard(table.hazard());
            }
            boolean isIdle = waiting.isEmpty();
            List<RetainedMessage> batch = suspects.isEmpty() ? nextBatch() : suspects.pop();
            if (!batch.isEmpty()) {
                restorer.restore(batch)
                        .whenComplete(
                                (found, failure) -> thread.execute(() -> onRestored(started, batch, found, failure)));
                return;
            }
            if (loading && waiting.isEmpty() && table.isLoaded()) {
                loading = false;
                noteConnection();
                backoff.reset();
                versions.complete();
                listener.onLoaded();
            }
            thread.schedule(isIdle ? IDLE_MS : 0, () -> step(started));
        } catch (EngineException | RuntimeException e) {
            failed(e);
        }
    }

    private List<RetainedMessage> nextBatch() {
        List<RetainedMessage> batch = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && batch.size() < MAX_MESSAGES) {
            bytes += waiting.element().payload().length;
            if (bytes > MAX_BYTES && !batch.isEmpty()) {
                break;
            }
            Decision<RetainedMessage> decision = mapper.map(waiting.remove(), System.currentTimeMillis());
            if (decision instanceof Decision.Forward<RetainedMessage> forward) {
                RetainedMessage stored = forward.value();
                // The mesh knows what this route has written itself.
                if (versions.read(stored.message().topic(), stored.version()) || loading) {
                    batch.add(stored);
                }
            } else if (decision instanceof Decision.Skip<RetainedMessage> skip) {
                ledger.matched();
                ledger.skipped(skip.reason());
            }
        }
        return batch;
    }

    private void onRestored(int started, List<RetainedMessage> batch, List<RetainedVersion> found, Throwable failure) {
        if (closed || started != run) {
            return;
        }
        if (failure != null) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (cause instanceof NexusdException refusal && refusal.reason() == NexusdException.Reason.REJECTED) {
                refused(batch, refusal.getMessage());
                step(started);
            } else {
                failed(cause);
            }
            return;
        }
        noteConnection();
        for (int i = 0; i < batch.size(); i++) {
            account(batch.get(i), found.get(i));
        }
        step(started);
    }

    private void refused(List<RetainedMessage> batch, String reason) {
        if (batch.size() > 1) {
            suspects.push(batch.subList(batch.size() / 2, batch.size()));
            suspects.push(batch.subList(0, batch.size() / 2));
        } else {
            String topic = batch.get(0).message().topic();
            versions.forget(topic);
            ledger.lost(Dropped.REFUSED, 1);
            health.lost("the daemon refuses the record of '" + topic + "': " + reason);
        }
    }

    private void account(RetainedMessage stored, RetainedVersion found) {
        ledger.matched();
        if (!found.id().equals(stored.version().id())) {
            ledger.skipped(Skipped.KNOWN);
            if (found.isCleared() && !stored.version().isCleared()) {
                listener.onCleared(stored.message().topic(), found);
            }
        } else if (found.isCleared() && !stored.version().isCleared()) {
            ledger.dropped(Dropped.NO_ROOM, 1);
        } else {
            ledger.confirmed();
        }
    }

    private void failed(Throwable failure) {
        String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        if (failure instanceof NexusdException refusal && refusal.reason() != NexusdException.Reason.UNAVAILABLE) {
            health.blocked("the daemon refuses a retained message: " + text);
        } else {
            health.interrupted(text);
        }
        disconnect();
        int failed = run;
        thread.schedule(backoff.nextMs(), () -> {
            if (!closed && run == failed) {
                start();
            }
        });
    }

    private void disconnect() {
        if (table != null) {
            table.close();
            table = null;
        }
    }
}
