package io.nexusd.core.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Confirmed;
import io.nexusd.bus.Routing.Published;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class SinglePublishesTest {
    private static final int MESSAGES = 6;

    @Test
    void shouldKeepTheOrderIfSomePublishersWaitForReceipts(Vertx vertx, VertxTestContext context) {
        Bus bus = new Bus(vertx);
        List<String> routed = new ArrayList<>();
        bus.answer(Routing.PUBLISH, publish -> {
            publish.envelopes().stream().map(Envelope::correlationId).forEach(routed::add);
            return Future.succeededFuture(published(publish.envelopes().size()));
        });
        bus.answer(Routing.PUBLISH_CONFIRMED, publish -> {
            routed.add(publish.envelope().correlationId());
            return Future.succeededFuture(new Confirmed(published(1), List.of()));
        });
        SinglePublishes publishes = publishes(vertx, bus);
        List<Future<?>> answers = new ArrayList<>();
        vertx.runOnContext(v -> {
            for (int i = 0; i < MESSAGES; i++) {
                answers.add(publishes.publish(
                        Caller.anonymous("", true),
                        new PlainPublication("a", Bytes.EMPTY, "", false, String.valueOf(i), 0, Map.of()),
                        Optional.empty(),
                        i % 3 == 2 ? 5_000 : 0));
            }
            Future.all(answers)
                    .onComplete(context.succeeding(all -> context.verify(() -> {
                        assertThat(routed).containsExactly("0", "1", "2", "3", "4", "5");
                        context.completeNow();
                    })));
        });
    }

    private static Published published(int messages) {
        return new Published(Collections.nCopies(messages, 0), List.of());
    }

    private static SinglePublishes publishes(Vertx vertx, Bus bus) {
        Settings settings = new TestSettings().build();
        Audit audit = new Audit(new Meters(new SimpleMeterRegistry()).security());
        return new SinglePublishes(
                bus,
                new PublishCoalescer(vertx, bus, () -> settings),
                new Publisher(
                        new NodeId("n"), new MessageIds(), () -> settings, () -> Access.OPEN, audit, bus.spans()));
    }
}
