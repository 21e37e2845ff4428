package io.nexusd.bridge.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.Routes;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.mapping.Skipped;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.route.RouteStatus.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RecordWriterTest {
    private static final int REFUSED_SIZE = 13;
    private static final int WINDOW = 100;
    private static final Identity BRIDGE = new Identity("bridge", "default", 0);

    private final ManualThread thread = new ManualThread();
    private final FakeEngine engine = new FakeEngine();
    private final Ledger ledger = new Ledger();
    private final RouteHealth health = new RouteHealth("route");
    private final Window window = new Window(thread, WINDOW, 1 << 20);
    private final List<String> deadLetters = new ArrayList<>();
    /** What the daemon has delivered and not got acknowledged, in its order. */
    private final Map<String, MeshMessage> unacknowledged = new LinkedHashMap<>();

    private RecordWriter writer(RouteSettings settings) {
        Optional<DeadLetters<MeshMessage>> letters = settings.deadLetter().isEmpty()
                ? Optional.empty()
                : Optional.of((message, reason) -> {
                    deadLetters.add(message.id());
                    return CompletableFuture.completedFuture(null);
                });
        return new RecordWriter(
                thread,
                settings,
                new SinkMapper(BRIDGE, MeshIds.UNKNOWN, settings),
                engine,
                letters,
                RecordWriter.OtherWrites.IRRELEVANT,
                window,
                ledger,
                health);
    }

    private void deliver(RecordWriter writer, MeshMessage message) {
        assertThat(window.hasRoom())
                .as("a window in which everything returns its room")
                .isTrue();
        unacknowledged.put(message.id(), message);
        writer.accept(message, () -> unacknowledged.remove(message.id()));
    }

    private static MeshMessage message(int id, String topic, int size) {
        return new MeshMessage(String.valueOf(id), topic, new byte[size], "", "", Map.of(), id, "node");
    }

    @Test
    void shouldStoreEveryMessageInOrderWhateverBreaks() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        RecordWriter writer = writer(Routes.sink("a/#", "{topic}", 1));
        thread.execute(writer::open);
        engine.refusedSize = REFUSED_SIZE;
        int published = 0;
        int refused = 0;
        for (int step = 0; step < 50_000; step++) {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> {
                    if (unacknowledged.size() < 90) {
                        int size = random.nextInt(20);
                        refused += size == REFUSED_SIZE ? 1 : 0;
                        deliver(writer, message(published++, "a/" + random.nextInt(3), size));
                    }
                }
                case 3, 4, 5 -> engine.store();
                case 6, 7, 8 -> engine.confirm();
                case 9 -> thread.work();
                case 10 -> thread.elapse();
                default -> disturb(random, writer);
            }
            assertThat(ledger.balance().unaccounted()).as("seed %d", seed).isZero();
        }
        engine.isAvailable = true;
        while (!unacknowledged.isEmpty()) {
            engine.store();
            engine.confirm();
            thread.elapse();
        }
        assertThat(engine.stored).as("seed %d", seed).hasSize(published - refused);
        assertThat(deadLetters).hasSize(refused);
        for (int message = 0; message < WINDOW; message++) {
            assertThat(window.hasRoom()).as("room for message %d", message).isTrue();
            window.take(0);
        }
        for (int topic = 0; topic < 3; topic++) {
            String key = "a/" + topic;
            assertThat(engine.stored.values().stream()
                            .filter(record -> record.key().equals(key))
                            .map(record -> Integer.parseInt(record.id())))
                    .as("order of a topic, seed %d", seed)
                    .isSorted();
        }
        Ledger.Balance end = ledger.balance();
        assertThat(end.confirmed()).isEqualTo(published - refused);
        assertThat(end.deadLettered()).isEqualTo(refused);
        assertThat(end.inFlight()).isZero();
    }

    /** Rare, so that most messages pass in between. */
    private void disturb(Random random, RecordWriter writer) {
        switch (random.nextInt(60)) {
            case 0 -> engine.disconnect();
            case 1 -> engine.isAvailable = false;
            case 2, 3 -> engine.isAvailable = true;
            // The connection to the daemon breaks: it delivers again what is not acknowledged.
            case 4 ->
                List.copyOf(unacknowledged.values()).forEach(message -> {
                    if (window.hasRoom()) {
                        deliver(writer, message);
                    }
                });
            default -> thread.work();
        }
    }

    @Test
    void shouldWaitForAMessageThatIsRefusedWhereThereAreNoDeadLetters() {
        RecordWriter writer = writer(Routes.withoutDeadLetters(Routes.sink("#", "{topic}", 1)));
        writer.open();
        engine.refusedSize = REFUSED_SIZE;
        deliver(writer, message(1, "a", REFUSED_SIZE));
        engine.store();
        engine.confirm();
        thread.work();
        deliver(writer, message(2, "a", 1));
        assertThat(health.state().phase()).isEqualTo(Phase.BLOCKED);
        assertThat(health.state().problem()).contains("too large", "routes.route.dead-letter");
        thread.elapse();
        engine.store();
        engine.store();
        assertThat(engine.stored).as("no message passes the refused one").isEmpty();

        engine.refusedSize = -1;
        engine.confirm();
        engine.disconnect();
        thread.elapse();
        thread.elapse();
        for (int i = 0; i < 4; i++) {
            engine.store();
            engine.confirm();
            thread.elapse();
        }
        assertThat(engine.stored.keySet()).containsExactly("1", "2");
        assertThat(unacknowledged).isEmpty();
        assertThat(health.state().phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void shouldWaitForAMessageWithoutANameThatFollowsARefusedOne() {
        RecordWriter writer = writer(Routes.withoutDeadLetters(Routes.sink("#", "{header:name}", 1)));
        writer.open();
        engine.refusedSize = REFUSED_SIZE;
        Map<String, String> named = Map.of("name", "x");
        deliver(writer, new MeshMessage("1", "a", new byte[REFUSED_SIZE], "", "", named, 1, "node"));
        engine.store();
        engine.confirm();
        thread.work();
        deliver(writer, message(2, "a", 1));
        deliver(writer, new MeshMessage("3", "a", new byte[1], "", "", named, 3, "node"));

        engine.refusedSize = -1;
        for (int i = 0; i < 4; i++) {
            thread.elapse();
            engine.store();
            engine.confirm();
        }
        assertThat(engine.stored.keySet()).containsExactly("1");
        assertThat(health.state().phase()).isEqualTo(Phase.BLOCKED);
        assertThat(health.state().problem()).contains("message 2", "no header name");
    }

    @Test
    void shouldReplaceAConnectionWithoutAnswers() {
        RecordWriter writer = writer(Routes.sink("a", "x", 1));
        writer.open();
        deliver(writer, message(1, "a", 1));
        for (int check = 0; check < AnswerWatch.LIMIT_S * 1000 / AnswerWatch.CHECK_MS; check++) {
            thread.elapse();
            assertThat(health.state().phase()).isEqualTo(Phase.RUNNING);
        }
        engine.isAvailable = false;
        thread.elapse();
        assertThat(health.state().phase()).isEqualTo(Phase.INTERRUPTED);
        assertThat(health.state().problem()).contains("not answered");
        engine.isAvailable = true;
        thread.elapse();
        engine.store();
        engine.confirm();
        thread.work();
        assertThat(unacknowledged).isEmpty();
        assertThat(health.state().phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void shouldAcknowledgeWhatItLeavesOut() {
        RecordWriter writer = writer(Routes.sink("a", "x", 1));
        writer.open();
        deliver(writer, message(1, "b", 1));
        thread.work();
        assertThat(unacknowledged).isEmpty();
        assertThat(ledger.balance().skipped()).containsEntry(Skipped.FILTER, 1L);
    }

    @Test
    void shouldReturnWhatIsInFlightWhenItEnds() {
        RecordWriter writer = writer(Routes.sink("a", "x", 1));
        writer.open();
        deliver(writer, message(1, "a", 1));
        CompletionStage<Void> end = writer.finish(Duration.ofMinutes(1));
        thread.work();
        assertThat(end).isNotDone();
        thread.elapse();
        assertThat(end).isCompleted();
        assertThat(unacknowledged).hasSize(1);
        assertThat(ledger.balance().dropped()).containsEntry(Dropped.RETURNED, 1L);
        assertThat(ledger.balance().unaccounted()).isZero();
    }

    @Test
    void shouldEndWhenNothingIsInFlight() {
        RecordWriter writer = writer(Routes.sink("a", "x", 1));
        writer.open();
        deliver(writer, message(1, "a", 1));
        CompletionStage<Void> end = writer.finish(Duration.ofMinutes(1));
        thread.work();
        deliver(writer, message(2, "a", 1));
        engine.store();
        engine.confirm();
        thread.work();
        assertThat(end).isCompleted();
        assertThat(unacknowledged.keySet())
                .as("what came later is left to others")
                .containsExactly("2");
        assertThat(ledger.balance().matched()).isEqualTo(1);
    }
}
