package io.nexusd.bridge.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.mapping.Routes;
import io.nexusd.bridge.mapping.Skipped;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.client.NexusdException;
import io.nexusd.client.RetainedMessage;
import io.nexusd.client.RetainedVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TableReaderTest {
    private static final int ROUNDS = 300;
    private static final int STEPS = 60;
    private static final int KEYS = 5;

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    /** An engine with one table, of which a record can be lost or break the connection. */
    private final class TableEngine implements Engine {
        private final List<InboundRecord> records = new ArrayList<>();
        private boolean breaks;

        private void write(String key, String value, long timestampMs) {
            Map<String, String> headers = Map.of("nexusd-id", "id-" + timestampMs, "nexusd-source", "node");
            records.add(new InboundRecord(
                    "table", "0", records.size(), key, value.getBytes(StandardCharsets.UTF_8), headers, timestampMs));
        }

        @Override
        public Table openTable(RouteSettings route) {
            int end = records.size();
            return new Table() {
                private int next;

                @Override
                public List<InboundRecord> poll() throws EngineException {
                    if (breaks && random.nextInt(3) == 0) {
                        throw new EngineException("the connection was lost");
                    }
                    int to = Math.min(records.size(), next + random.nextInt(4));
                    List<InboundRecord> found = List.copyOf(records.subList(next, to));
                    next = to;
                    return found;
                }

                @Override
                public boolean isLoaded() {
                    return next >= end;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Sink openSink(RouteSettings route) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Source openSource(RouteSettings route, SourceGroups groups) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String placement(OutboundRecord record) {
            return "";
        }
    }

    /** A mesh that keeps the newest version of each topic, as a daemon does. */
    private final class Mesh implements TableReader.Listener {
        private final Map<String, RetainedMessage> newest = new HashMap<>();
        private final Map<String, RetainedVersion> cleared = new HashMap<>();
        private boolean breaks;
        private int loaded;

        private CompletionStage<List<RetainedVersion>> restore(List<RetainedMessage> messages) {
            if (breaks && random.nextInt(3) == 0) {
                return CompletableFuture.failedFuture(
                        new NexusdException(NexusdException.Reason.UNAVAILABLE, "no connection"));
            }
            messages.forEach(this::offer);
            return CompletableFuture.completedFuture(messages.stream()
                    .map(message -> newest.get(message.message().topic()).version())
                    .toList());
        }

        private void offer(RetainedMessage message) {
            newest.merge(
                    message.message().topic(),
                    message,
                    (old, other) -> other.version().isNewerThan(old.version()) ? other : old);
        }

        @Override
        public void onLoaded() {
            loaded++;
        }

        @Override
        public void onCleared(String topic, RetainedVersion version) {
            cleared.put(topic, version);
        }
    }

    private final ManualThread thread = new ManualThread();
    private final TableEngine engine = new TableEngine();
    private final Mesh mesh = new Mesh();
    private final Ledger ledger = new Ledger();
    private final RouteHealth health = new RouteHealth("route");
    private final TableReader reader = new TableReader(
            thread,
            Routes.retained("state/#", "table"),
            engine,
            mesh::restore,
            () -> 1,
            new StoredVersions(),
            ledger,
            health,
            mesh);

    private void work() {
        for (int i = 0; i < ROUNDS; i++) {
            thread.work();
            thread.elapse();
        }
    }

    private static RetainedMessage message(String topic, String value, long timestampMs) {
        return new RetainedMessage(
                io.nexusd.client.Message.of(topic, value.getBytes(StandardCharsets.UTF_8)),
                new RetainedVersion(timestampMs, "node", "id-" + timestampMs, value.isEmpty()));
    }

    @Test
    void shouldLeaveTheNewestVersionOfEachTopicThroughAllInterruptions() {
        engine.breaks = true;
        mesh.breaks = true;
        Map<String, Long> expected = new HashMap<>();
        thread.execute(reader::start);
        for (long time = 1; time <= STEPS; time++) {
            String topic = "state/" + random.nextInt(KEYS);
            String value = random.nextInt(4) == 0 ? "" : "v" + time;
            if (random.nextBoolean()) {
                engine.write(topic, value, time);
            } else {
                mesh.offer(message(topic, value, time));
            }
            expected.put(topic, time);
            thread.work();
            if (random.nextInt(3) == 0) {
                thread.elapse();
            }
        }
        engine.breaks = false;
        mesh.breaks = false;
        work();
        Map<String, Long> found = new HashMap<>();
        mesh.newest.forEach(
                (topic, message) -> found.put(topic, message.version().timestampMs()));
        assertThat(found).as("seed %d", seed).isEqualTo(expected);
        assertThat(mesh.loaded).as("seed %d", seed).isPositive();
        assertThat(ledger.balance().unaccounted()).as("seed %d", seed).isZero();
    }

    @Test
    void shouldReportWhatTheMeshHasClearedLater() {
        engine.write("state/a", "old", 1);
        engine.write("state/b", "new", 5);
        mesh.offer(message("state/a", "", 3));
        mesh.offer(message("state/b", "", 4));
        thread.execute(reader::start);
        work();
        assertThat(mesh.cleared).containsOnlyKeys("state/a");
        assertThat(mesh.newest.get("state/b").message().payload()).asString().isEqualTo("new");
        assertThat(ledger.balance().skipped()).containsEntry(Skipped.KNOWN, 1L);
        assertThat(ledger.balance().confirmed()).isEqualTo(1);
    }

    @Test
    void shouldLeaveOutWhatIsNoMessageOfTheRoute() {
        engine.write("other/a", "x", 1);
        engine.write("", "without a key", 2);
        engine.write("state//a", "no topic", 3);
        engine.records.add(new InboundRecord(
                "table",
                "0",
                3,
                "state/a",
                "x".getBytes(StandardCharsets.UTF_8),
                Map.of("nexusd-expires", "1000"),
                10));
        thread.execute(reader::start);
        work();
        assertThat(mesh.newest).isEmpty();
        assertThat(ledger.balance().skipped()).containsEntry(Skipped.FILTER, 3L).containsEntry(Skipped.EXPIRED, 1L);
    }
}
