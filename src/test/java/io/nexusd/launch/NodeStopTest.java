package io.nexusd.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.demo.DemoNode;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Daemons in this process, where the log of a stopped node goes on. */
class NodeStopTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String FLAGS =
            "--cluster stop --bind 127.0.0.1 --mesh-port 0 --app-port 0 --admin-port 0 --multicast false";
    private static final int STOPS = 12;

    @Test
    void shouldCloseItsLinksBeforeItsEventLoopsEnd() throws Exception {
        Logger netty = (Logger) LoggerFactory.getLogger("io.netty.util.concurrent");
        ListAppender<ILoggingEvent> errors = new ListAppender<>();
        errors.start();
        netty.setLevel(Level.ERROR);
        netty.addAppender(errors);
        DemoNode peer = result(DemoCommand.start(FLAGS.split(" ", -1)));
        try {
            for (int i = 0; i < STOPS; i++) {
                String flags = FLAGS + " --name node" + i + " --peers 127.0.0.1:" + peer.meshPort();
                DemoNode node = result(DemoCommand.start(flags.split(" ", -1)));
                try (NexusdClient client =
                        NexusdClient.builder("127.0.0.1:" + node.appPort()).connect()) {
                    await().atMost(LIMIT).until(() -> isLinked(client));
                } finally {
                    result(node.stop());
                }
            }
        } finally {
            result(peer.stop());
            netty.detachAppender(errors);
            netty.setLevel(null);
        }

        assertThat(errors.list).isEmpty();
    }

    private static boolean isLinked(NexusdClient client) {
        try (Subscription subscription =
                client.subscribe(Subscribe.to("a").awaitInterest(Duration.ofSeconds(5)), message -> {})) {
            return subscription.informed().informed() > 0;
        }
    }

    private static <T> T result(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
