package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.bus.Tap.Switched;
import io.nexusd.bus.Tap.TappedMessages;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.TopicTraffic;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageTapTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<TappedMessages> shown = new CopyOnWriteArrayList<>();
    private final List<Promise<Void>> answers = new CopyOnWriteArrayList<>();
    private Vertx vertx;
    private Bus bus;
    private Context context;
    private MessageTap tap;

    @BeforeEach
    void start() throws Exception {
        vertx = Vertx.vertx();
        bus = new Bus(vertx);
        context = vertx.getOrCreateContext();
        onContext(() -> {
            tap = new MessageTap(vertx, bus);
            bus.answer(Tap.TAPPED, seen -> {
                Promise<Void> answer = Promise.promise();
                answers.add(answer);
                shown.add(seen);
                return answer.future();
            });
            return null;
        });
    }

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    private <T> T onContext(Callable<T> action) throws Exception {
        Promise<T> done = Promise.promise();
        context.runOnContext(v -> {
            try {
                done.complete(action.call());
            } catch (Exception e) {
                done.fail(e);
            }
        });
        return done.future().toCompletionStage().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void see(int messages) throws Exception {
        onContext(() -> {
            for (int i = 0; i < messages; i++) {
                tap.record(Envelopes.of("m", "a/b", "12345", 0, Envelope.NEVER), i % 2 == 1, 1, 0);
            }
            tap.flush();
            return null;
        });
    }

    /** Returns when the tap has been switched on: then a burst is recorded. */
    private void watch() {
        bus.publish(Tap.SWITCHED, new Switched(Tap.Frontend.ADMIN_SERVICE, true));
        await().atMost(LIMIT).until(() -> {
            see(1);
            return !shown.isEmpty();
        });
        shown.clear();
        answers.forEach(answer -> answer.tryComplete());
        answers.clear();
    }

    @Test
    void shouldSendNothingWhileOff() throws Exception {
        see(10);
        watch();
        bus.publish(Tap.SWITCHED, new Switched(Tap.Frontend.ADMIN_SERVICE, false));
        await().atMost(LIMIT).until(() -> {
            int before = shown.size();
            see(1);
            answers.forEach(answer -> answer.tryComplete());
            // Allow several turns of the event loop, in which a burst would arrive.
            see(0);
            return shown.size() == before;
        });
    }

    @Test
    void shouldHoldSomeMessagesAndCountTheRestWhileBurstsAreUnanswered() throws Exception {
        watch();
        await().atMost(LIMIT).until(() -> {
            see(3);
            return shown.size() >= 4;
        });
        int unanswered = shown.size();
        see(5);
        see(10_000);
        assertThat(shown).as("at most four unanswered bursts").hasSize(unanswered);
        answers.forEach(answer -> answer.tryComplete());
        await().atMost(LIMIT).until(() -> shown.size() > unanswered);
        TappedMessages held = shown.get(unanswered);
        assertThat(held.messages()).hasSizeBetween(5, 5000);
        assertThat(held.messages().size() + held.missed()).isGreaterThanOrEqualTo(10_005);
    }

    @Test
    void shouldCountTopicsFromTheFirstRequest() throws Exception {
        see(4);
        assertThat(onContext(() -> tap.traffic()).getTopicsList()).isEmpty();
        see(3);
        assertThat(onContext(() -> tap.traffic()).getTopicsList()).containsExactly(counts("a/b", 2, 1, 15));
    }

    @Test
    void shouldCountABoundedNumberOfTopicsSeparately() throws Exception {
        onContext(() -> {
            tap.traffic();
            for (int i = 0; i < 5000; i++) {
                tap.record(Envelopes.of("m", "t/" + i, "x", 0, Envelope.NEVER), false, 0, 0);
            }
            return null;
        });
        GetTrafficResponse traffic = onContext(() -> tap.traffic());
        assertThat(traffic.getTopicsList()).hasSize(2000);
        assertThat(traffic.getOthers().getPublished()).isEqualTo(3000);
    }

    private static TopicTraffic counts(String topic, long published, long fromPeers, long bytes) {
        return TopicTraffic.newBuilder()
                .setTopic(topic)
                .setPublished(published)
                .setFromPeers(fromPeers)
                .setBytes(bytes)
                .build();
    }
}
