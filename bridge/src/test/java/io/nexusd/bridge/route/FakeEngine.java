package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.RefusedException;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An engine that stores records in their order, each id once, and confirms them when the test says so. */
final class FakeEngine implements Engine {
    private static final class Write {
        private final OutboundRecord record;
        private final CompletableFuture<Void> confirmation = new CompletableFuture<>();
        private boolean isProcessed;
        private boolean isRefused;

        private Write(OutboundRecord record) {
            this.record = record;
        }
    }

    private final class Connection implements Sink {
        private final Deque<Write> writes = new ArrayDeque<>();

        @Override
        public CompletionStage<?> write(OutboundRecord record) {
            Write write = new Write(record);
            if (connection == this) {
                writes.add(write);
            } else {
                write.confirmation.completeExceptionally(new EngineException("the connection is closed"));
            }
            return write.confirmation;
        }

        @Override
        public void close() {
            if (connection == this) {
                connection = null;
            }
        }
    }

    final Map<String, OutboundRecord> stored = new LinkedHashMap<>();
    boolean isAvailable = true;
    /** Records with this payload size are refused. */
    int refusedSize = -1;

    private Connection connection;

    @Override
    public Sink openSink(RouteSettings route) throws EngineException {
        if (!isAvailable) {
            throw new EngineException("connection refused");
        }
        connection = new Connection();
        return connection;
    }

    @Override
    public Source openSource(RouteSettings route, SourceGroups groups) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Table openTable(RouteSettings route) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String placement(OutboundRecord record) {
        return "everywhere";
    }

    /** Stores the next record, without a confirmation. */
    void store() {
        if (connection != null) {
            connection.writes.stream()
                    .filter(write -> !write.isProcessed)
                    .findFirst()
                    .ifPresent(write -> {
                        write.isProcessed = true;
                        write.isRefused = write.record.payload().length == refusedSize;
                        if (!write.isRefused) {
                            stored.putIfAbsent(write.record.id(), write.record);
                        }
                    });
        }
    }

    /** Confirms or refuses the first record that is stored. */
    void confirm() {
        if (connection != null && !connection.writes.isEmpty() && connection.writes.peek().isProcessed) {
            Write write = connection.writes.poll();
            if (write.isRefused) {
                write.confirmation.completeExceptionally(new RefusedException("too large"));
            } else {
                write.confirmation.complete(null);
            }
        }
    }

    /** Breaks the connection. */
    void disconnect() {
        if (connection != null) {
            Deque<Write> lost = connection.writes;
            connection = null;
            lost.forEach(write -> write.confirmation.completeExceptionally(new EngineException("connection lost")));
        }
    }
}
