package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ClientLoopTest {
    @Test
    void shouldRunNoDelayedActionWhileItCloses() throws Exception {
        ClientLoop loop = new ClientLoop();
        AtomicBoolean hasRun = new AtomicBoolean();
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        loop.run(() -> {
            loop.runAfter(1, () -> hasRun.set(true));
            long dueNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
            await().until(() -> System.nanoTime() - dueNs > 0);
            loop.close();
            thread.complete(Thread.currentThread());
        });
        Thread eventLoop = thread.get(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(60)).until(() -> !eventLoop.isAlive());
        assertThat(hasRun).isFalse();
    }
}
