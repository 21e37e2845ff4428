package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing.Pending;
import io.nexusd.bus.Routing.Publish;
import io.nexusd.bus.Routing.Published;
import io.nexusd.bus.Routing.Source;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JoinedPublishesTest {
    private static final int HELD = 9;

    private final List<List<String>> batches = new ArrayList<>();
    private final JoinedPublishes joined = new JoinedPublishes(
            message -> message.topic().startsWith("job"), publisher -> publisher == HELD, publish -> {
                batches.add(publish.envelopes().stream().map(Envelope::topic).toList());
                return Future.succeededFuture(
                        new Published(Collections.nCopies(publish.envelopes().size(), 1), List.of()));
            });

    /** Routes one message of each source. */
    private Published route(IntStream publishers, String... topics) {
        List<Envelope> messages = Stream.of(topics)
                .map(topic ->
                        new Envelope("id", topic, Bytes.EMPTY, "", 0, "node", false, "", 0, Map.of(), Envelope.NEVER))
                .toList();
        List<Source> sources = publishers.mapToObj(id -> new Source(id, 1)).toList();
        return joined.route(new Publish(messages, sources)).result();
    }

    @Test
    void shouldKeepPublishesOfOneKindInOneBatch() {
        assertThat(route(IntStream.of(1, 3), "a", "b").pending()).isEmpty();
        assertThat(route(IntStream.of(1, 3), "job1", "job2").pending()).isEmpty();
        assertThat(batches).containsExactly(List.of("a", "b"), List.of("job1", "job2"));
    }

    @Test
    void shouldMakeTwoBatchesInWhichEachPublisherKeepsItsOrder() {
        Pending pending = route(IntStream.of(1, 1, 0, 0, 1, HELD, 3), "a", "job1", "job2", "b", "c", "d", "e")
                .pending()
                .orElseThrow();

        assertThat(batches).containsExactly(List.of("a", "b", "e"), List.of("job1", "job2", "c", "d"));
        assertThat(pending.sources()).containsExactly(1, 2, 4, 5);
        assertThat(joined.take(pending).result().receivers()).hasSize(4);
    }
}
