package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Membership;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.sim.load.Simulated;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Simulated
class NoteExchangeTest {
    private static final class Calls implements NoteExchange.Protocol {
        private final List<String> names = new ArrayList<>();

        @Override
        public void onNote(NodeId from, Note note) {
            names.add("note");
        }

        @Override
        public boolean advance() {
            names.add("advance");
            return false;
        }

        @Override
        public void tick() {
            names.add("tick");
        }
    }

    @Test
    void shouldRunNoProtocolUntilTheDirectoryIsRead() {
        RouterFixture router = new RouterFixture();
        Calls calls = new Calls();
        Promise<Void> read = Promise.promise();
        router.run(() -> {
            router.notes.listen(List.of(calls));
            router.notes.wake();
            router.notes.whileRestoring(read::future);
        });

        router.pass(5000);
        assertThat(calls.names).isEmpty();

        router.run(read::complete);
        assertThat(calls.names).containsExactly("advance");
        router.pass(1000);
        assertThat(calls.names).contains("tick");
    }

    @ParameterizedTest
    @CsvSource({"LEFT, true", "DEAD, false"})
    void shouldTakeADepartureForTheEndOfADrain(RemovalReason reason, boolean hasDrained) {
        RouterFixture router = new RouterFixture();
        NodeId peer = TestPeers.add(router.peers, "peer", Rank.SERVER);
        List<Boolean> seen = new ArrayList<>();
        NoteExchange.Protocol protocol = new NoteExchange.Protocol() {
            @Override
            public void onNote(NodeId from, Note note) {}

            @Override
            public void onDown(Membership.PeerDown down) {
                seen.add(router.peers.isDraining(down.id()));
            }
        };
        router.run(() -> router.notes.listen(List.of(protocol)));

        router.run(() ->
                router.bus.publish(Membership.PEER_DOWN, new Membership.PeerDown(peer, reason, Optional.empty())));

        assertThat(seen).containsExactly(hasDrained);
    }
}
