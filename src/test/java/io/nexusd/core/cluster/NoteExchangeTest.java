package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.sim.load.Simulated;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
