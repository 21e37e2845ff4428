package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Tap;
import io.nexusd.bus.Tap.TappedMessage;
import io.nexusd.bus.Tap.TappedMessages;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.Envelopes;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageWatchTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A viewer that records its events. */
    private static final class Notes implements MessageWatch.Viewer {
        private final List<String> written = new CopyOnWriteArrayList<>();
        private volatile boolean isWritable = true;

        @Override
        public boolean isWritable() {
            return isWritable;
        }

        @Override
        public void write(TappedMessage message, long missed) {
            written.add(message.envelope().topic() + " after " + missed);
        }

        @Override
        public void writeMissed(long missed) {
            written.add("missed " + missed);
        }

        @Override
        public void flush() {
            written.add("flush");
        }
    }

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final List<Boolean> switches = new CopyOnWriteArrayList<>();
    private MessageWatch watch;

    @BeforeEach
    void start() {
        bus.on(Tap.SWITCHED, switched -> switches.add(switched.on()));
        watch = new MessageWatch(bus, Tap.Frontend.ADMIN_SERVICE);
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldSwitchTheTapOnForTheFirstViewerAndOffAfterTheLast() {
        MessageWatch.Watch first = watch.open(List.of(), new Notes());
        MessageWatch.Watch second = watch.open(List.of(), new Notes());
        first.close();
        first.close();
        second.close();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(switches).containsExactly(true, false));
    }

    @Test
    void shouldShowMatchingMessagesAndCountTheDroppedOnes() throws Exception {
        Notes viewer = new Notes();
        MessageWatch.Watch registration = watch.open(List.of("a/#"), viewer);
        tap(2, "a/1", "b/1", "a/2");
        viewer.isWritable = false;
        tap(0, "a/3", "b/2", "a/4");
        registration.onWritable();
        viewer.isWritable = true;
        tap(1, "a/5");
        assertThat(viewer.written)
                .containsExactly("a/1 after 2", "a/2 after 0", "flush", "flush", "a/5 after 3", "flush");
    }

    @Test
    void shouldReportDroppedMessagesOnceTheViewerIsWritable() throws Exception {
        Notes viewer = new Notes();
        MessageWatch.Watch registration = watch.open(List.of(), viewer);
        viewer.isWritable = false;
        tap(0, "a", "b");
        viewer.isWritable = true;
        registration.onWritable();
        registration.onWritable();
        assertThat(viewer.written).containsExactly("flush", "missed 2");
    }

    @Test
    void shouldRefuseInvalidFiltersAndMoreViewersThanTheLimit() {
        assertRefused(GrpcStatus.INVALID_ARGUMENT, List.of("a/#/b"));
        assertRefused(GrpcStatus.INVALID_ARGUMENT, Collections.nCopies(101, "a"));
        for (int i = 0; i < MessageWatch.MAX_VIEWERS; i++) {
            watch.open(List.of(), new Notes());
        }
        assertRefused(GrpcStatus.RESOURCE_EXHAUSTED, List.of());
    }

    private void assertRefused(GrpcStatus reason, List<String> filters) {
        assertThatThrownBy(() -> watch.open(filters, new Notes()))
                .isInstanceOfSatisfying(
                        GrpcStatusException.class, e -> assertThat(e.status()).isEqualTo(reason));
    }

    private void tap(long missed, String... topics) throws Exception {
        List<TappedMessage> messages = Stream.of(topics)
                .map(topic -> new TappedMessage(Envelopes.of("m", topic), false, 0, 0))
                .toList();
        bus.request(Tap.TAPPED, new TappedMessages(messages, missed))
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }
}
