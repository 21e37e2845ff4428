package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing;
import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.End;
import io.nexusd.bus.SharedState.Handle;
import io.nexusd.bus.SharedState.Limit;
import io.nexusd.bus.SharedState.Opened;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.sim.load.Simulated;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Simulated
class PresenceHoldersTest {

    private final List<Envelope> routed = new ArrayList<>();
    private RouterFixture router;
    private RetainedStore store;
    private PresenceHolders holders;
    private boolean isRefusing;

    private final class ToStore implements SharedStateService.Publishing {
        @Override
        public <T> Future<T> whenOpen(Supplier<Future<T>> action) {
            return action.get();
        }

        @Override
        public Future<Routing.Published> route(Envelope message) {
            routed.add(message);
            if (!isRefusing) {
                store.offer(message, System.nanoTime());
            }
            List<Routing.Refused> refused =
                    isRefusing ? List.of(new Routing.Refused(0, "full", Routing.Refused.Cause.NO_ROOM)) : List.of();
            return Future.succeededFuture(
                    new Routing.Published(List.of(), List.of(), refused, List.of(), Copies.NONE, List.of(), List.of()));
        }
    }

    @BeforeEach
    void start() {
        router = new RouterFixture();
        router.run(() -> {
            store = new RetainedStore(100, 1 << 20);
            holders = new PresenceHolders(router.vertx, router.bus, router.notes, store, new ToStore());
            store.onChange((change, isRepeat) -> holders.onChange(change.message()));
            router.notes.listen(List.of(new NoteExchange.Protocol() {
                @Override
                public void onNote(NodeId from, Note note) {}

                @Override
                public boolean advance() {
                    holders.advance();
                    return false;
                }
            }));
        });
    }

    private Envelope value(String host, String client, String topic, String payload) {
        return router.call(() -> TestValues.present(
                host, client, topic, payload, store.timestampFor(topic, System.currentTimeMillis())));
    }

    private Opened announce(String client, String topic, String payload) {
        Envelope value = value("self", client, topic, payload);
        return router.call(() -> holders.announce(value)).result();
    }

    private Handle announce(String client, String payload) {
        return announce(client, "t", payload).handle();
    }

    private void arrive(Envelope message) {
        router.run(() -> store.offer(message, System.nanoTime()));
    }

    private void release(Handle handle, End end) {
        router.run(() -> holders.release(new SharedState.Release(handle, end)));
    }

    private void tick() {
        router.run(() -> {
            holders.tick();
            holders.advance();
        });
    }

    private String shown() {
        return store.has("t") ? store.held("t").payload().toUtf8String() : "";
    }

    private boolean hasEnded(Handle handle) {
        return holders.ended(handle).isComplete();
    }

    private long memory() {
        return router.bus.memory().held(Holder.SUBSCRIPTIONS);
    }

    @Test
    void shouldShowAValueUntilItIsReleased() {
        Handle handle = announce("a", "here");
        Future<Void> ended = holders.ended(handle);
        assertThat(shown()).isEqualTo("here");
        assertThat(memory()).isEqualTo(400L + value("self", "a", "t", "here").memoryBytes());
        assertThat(ended.isComplete()).isFalse();
        release(handle, End.CLOSED);
        release(handle, End.CLOSED);
        assertThat(shown()).isEmpty();
        assertThat(memory()).isZero();
        assertThat(ended.succeeded()).isTrue();
        assertThat(routed)
                .map(Envelope::timestampMs)
                .containsExactly(routed.get(0).timestampMs(), routed.get(0).timestampMs() + 1);
    }

    @Test
    void shouldGiveALostClientHalfASecondToReturn() {
        release(announce("a", "here"), End.LOST);
        router.pass(497);
        assertThat(shown()).isEqualTo("here");
        router.pass(4);
        assertThat(shown()).isEmpty();
    }

    @Test
    void shouldLeaveTheValuesOfADrainToTheirNextHost() {
        Handle other = announce("b", "u", "there").handle();
        release(announce("a", "here"), End.DRAINED);
        release(other, End.CLOSED);
        assertThat(store.size()).isEqualTo(2);
        assertThat(memory()).isZero();
    }

    @Test
    void shouldShowTheNewestValueThatIsStillHeld() {
        announce("a", "first");
        announce("b", "second");
        release(announce("c", "third"), End.CLOSED);
        assertThat(shown()).isEqualTo("second");
    }

    @Test
    void shouldEndTheEarlierValueOfTheSameClientOnly() {
        List<Handle> handles = List.of(announce("a", "first"), announce("b", "second"), announce("a", "third"));
        assertThat(handles).map(this::hasEnded).containsExactly(true, false, false);
        assertThat(routed).hasSize(3);
    }

    @Test
    void shouldWithdrawOnlyTheValueOfTheSameClient() {
        List<Handle> handles = List.of(announce("a", "first"), announce("b", "second"));
        assertThat(announce("a", "t", "").refusal()).isEmpty();
        assertThat(handles).map(this::hasEnded).containsExactly(true, false);
        assertThat(routed).hasSize(2);
    }

    @Test
    void shouldWithdrawTheValueThatAClientHasLeftAtAnotherHost() {
        arrive(value("other", "a", "t", "there"));
        isRefusing = true;
        assertThat(announce("a", "t", "").refusal()).contains(new Limit("full", false));
        isRefusing = false;
        assertThat(announce("a", "t", "").refusal()).isEmpty();
        assertThat(shown()).isEmpty();
    }

    @Test
    void shouldEndTheHoldOfAClientThatHasMoved() {
        List<Handle> handles = List.of(announce("a", "first"), announce("b", "second"));
        arrive(value("other", "a", "t", "moved"));
        assertThat(handles).map(this::hasEnded).containsExactly(true, false);
        assertThat(shown()).isEqualTo("moved");
    }

    @Test
    void shouldEndAValueOfThisNodeThatNobodyHolds() {
        arrive(value("self", "a", "t", "stale"));
        assertThat(shown()).isEmpty();
    }

    @Test
    void shouldHoldNothingThatWasRefused() {
        isRefusing = true;
        Opened opened = announce("a", "t", "here");
        assertThat(opened.refusal()).contains(new Limit("full", false));
        assertThat(hasEnded(opened.handle())).isTrue();
        assertThat(memory()).isZero();
    }

    @Test
    void shouldRefuseAValueThatTheMemoryCannotHold() {
        MemoryBudget budget = router.bus.memory();
        long needed = 400L + value("self", "a", "t", "here").memoryBytes();
        budget.charge(Holder.SUBSCRIPTIONS, budget.room(Holder.SUBSCRIPTIONS) - needed + 1);
        assertThat(announce("a", "t", "here").refusal())
                .contains(new Limit(budget.refusal("a further present value"), false));
        budget.charge(Holder.SUBSCRIPTIONS, -1);
        assertThat(announce("a", "t", "here").refusal()).isEmpty();
    }

    @Test
    void shouldRepeatARefusedDepartureAtTheNextTick() {
        Handle handle = announce("a", "here");
        isRefusing = true;
        release(handle, End.CLOSED);
        isRefusing = false;
        assertThat(shown()).isEqualTo("here");
        tick();
        assertThat(shown()).isEmpty();
    }

    @Test
    void shouldOfferAValueWithoutRoomOnceEachTickAndStillPublishItsDeparture() {
        Handle handle = announce("a", "here");
        router.run(() -> {
            store.setLimits(0, 0, 0);
            store.dropHost(store.present().hosts().iterator().next());
        });
        assertThat(routed).hasSize(2);
        tick();
        assertThat(routed).hasSize(3);
        release(handle, End.CLOSED);
        assertThat(routed).map(PresentValues::isValue).containsExactly(true, true, true, false);
    }

    @Test
    void shouldKeepTheValuesThatNewRulesAllow() {
        router.add("other", Rank.SERVER);
        arrive(value("other", "a", "t", "there"));
        router.run(holders::onRulesChanged);
        assertThat(shown()).isEqualTo("there");
    }
}
