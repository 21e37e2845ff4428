package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Retention;
import io.nexusd.bus.Storage;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.StoreRetained;
import io.nexusd.sim.load.Simulated;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Simulated
class RetainedKeeperTest {
    private static final long MS = 1_000_000;

    private final List<String> answers = new ArrayList<>();
    private final MemoryBudget budget = new MemoryBudget(1_000_000);
    private long nowNs = 1_000_000 * MS;
    private RouterFixture router;
    private RetainedStore store;
    private RetainedKeeper keeper;
    private Disk disk;
    private NodeId sidecar;
    private int fetches;

    @BeforeEach
    void start() {
        router = new RouterFixture();
        disk = router.disk(true);
        router.run(() -> {
            NotePeers peers = new NotePeers(
                    new NodeId("self"),
                    new MeshClock(() -> nowNs, 0),
                    (to, note) -> answers.add(note.getRetainedStored().getSerial() + ":"
                            + note.getRetainedStored().getRefusal()));
            sidecar = TestPeers.add(peers, "sidecar", Rank.SIDECAR);
            store = new RetainedStore(100, 1 << 20);
            RetainedRelay relay =
                    new RetainedRelay(router.vertx, router.bus, peers, store, topic -> false, message -> {});
            keeper = new RetainedKeeper(peers, store, relay, disk, budget);
            router.bus.answer(Retention.FETCH_MESSAGES, fetch -> {
                fetches++;
                return Future.succeededFuture(new Retention.Messages(List.of()));
            });
        });
    }

    /** Returns the memory of the request. */
    private long ask(long serial, Envelope... messages) {
        StoreRetained note = StoreRetained.newBuilder()
                .setSerial(serial)
                .setVersions(Wire.Retained.newBuilder()
                        .addAllChanges(
                                Stream.of(messages).map(RetainedRelay::change).toList()))
                .build();
        router.run(() -> keeper.onRequest(sidecar, note));
        return note.getSerializedSize() + 200L * (1 + messages.length);
    }

    private void advanceAfter(long ns) {
        nowNs += ns;
        router.run(keeper::advance);
        router.pass(25);
    }

    @Test
    void shouldAnswerWhenAllMessagesOfARequestHaveArrived() {
        Envelope first = TestValues.message("a", 1);
        Envelope second = TestValues.message("b", 1);
        long early = ask(1, first, second);
        long late = ask(2, TestValues.message("c", 1));
        store.offer(first, 0);
        advanceAfter(0);
        assertThat(answers).isEmpty();
        assertThat(budget.held(Holder.REQUESTS)).isEqualTo(early + late);
        store.offer(second, 0);
        advanceAfter(0);
        assertThat(answers).containsExactly("1:");
        assertThat(budget.held(Holder.REQUESTS)).isEqualTo(late);
    }

    @Test
    void shouldFetchAMissingMessageFourTimesASecondAndGiveUpAfterTen() {
        ask(1, TestValues.message("a", 1));
        for (int round = 0; round < 2; round++) {
            advanceAfter(250 * MS - 1);
            assertThat(fetches).isEqualTo(round);
            advanceAfter(1);
            assertThat(fetches).isEqualTo(round + 1);
        }
        advanceAfter(9500 * MS);
        assertThat(keeper.isWaiting()).isTrue();
        advanceAfter(1);
        assertThat(keeper.isWaiting()).isFalse();
        assertThat(answers).isEmpty();
    }

    @Test
    void shouldRefuseRequestsBeyondHalfOfTheirAllowance() {
        Envelope message = TestValues.message("a", 1);
        long bytes = ask(1, message);
        // The allowance is 90% of the limit, less the firm holders.
        budget.setLimit(2000);
        budget.charge(Holder.JOBS, 1800 - 2 * bytes);
        ask(2, message);
        assertThat(answers).isEmpty();
        ask(3, message);
        assertThat(answers).containsExactly("3:" + budget.refusal("further retained publishes"));
    }

    @Test
    void shouldOnlyClearTopicsOnAFullDisk() {
        disk.onRoom(new Storage.Room(Optional.of("full"), false, Map.of()));
        Envelope clearing = TestValues.withPayload("a", 1, 0);
        ask(1, clearing, TestValues.message("b", 1));
        ask(2, clearing);
        assertThat(answers).containsExactly("1:full");
        assertThat(keeper.isWaiting()).isTrue();
    }
}
