package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nexusd.client.JobException;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.SubmittedJob;
import io.nexusd.junit.NexusdExtension;
import io.nexusd.spring.NexusdAutoConfiguration;
import io.nexusd.spring.NexusdListener;
import io.nexusd.spring.NexusdTemplate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;

/** Each test has a context of its own, with one bean. */
class LifecycleTest {
    @RegisterExtension
    static final NexusdExtension MESH = NexusdExtension.nodes(1);

    static class AsyncWorker {
        @Async
        @NexusdListener(value = "jobs", acknowledged = true)
        void work() {}
    }

    @Async
    static class AsyncReader {
        @NexusdListener(value = "orders", durable = "reader")
        void read() {}
    }

    static class AsyncListener {
        @Async
        @NexusdListener("news")
        void listen() {}
    }

    record Size(int width) {}

    static class Thumbnails {
        @NexusdListener(value = "thumbs", group = "render", acknowledged = true)
        Size shrink(Size size) {
            return new Size(size.width() / 2);
        }
    }

    static class Unwritable {
        final AtomicInteger runs = new AtomicInteger();

        @NexusdListener(value = "unwritable", group = "render", acknowledged = true)
        Broken work() {
            runs.incrementAndGet();
            return new Broken();
        }
    }

    static class Broken {
        public int getWidth() {
            throw new IllegalStateException("the session is closed");
        }
    }

    static class FailedStart implements ApplicationListener<ContextRefreshedEvent> {
        static volatile List<Thread> keepers;

        @NexusdListener("news")
        void listen() {}

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            keepers = keepers();
            throw new IllegalStateException("the warm-up has failed");
        }
    }

    static class DeferredWorker {
        @NexusdListener(value = "thumbs", group = "render", acknowledged = true)
        CompletableFuture<String> work() {
            return new CompletableFuture<>();
        }
    }

    /** Stops in the first phase, before any web server does. */
    static class Server implements SmartLifecycle {
        final CompletableFuture<Boolean> left = new CompletableFuture<>();
        volatile boolean hadLeft;

        @Override
        public void start() {}

        @Override
        public void stop() {
            hadLeft = left.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    private static AnnotationConfigApplicationContext start(Class<?> bean) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("nexusd.address", MESH.address(0))));
        context.register(bean, NexusdAutoConfiguration.class);
        context.refresh();
        return context;
    }

    private static List<Thread> keepers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("nexusd-keep-alive"))
                .toList();
    }

    @Test
    void shouldLetTheProcessEndWhenItsStartFails() throws InterruptedException {
        List<Thread> ofOtherContexts = keepers();
        assertThrows(IllegalStateException.class, () -> start(FailedStart.class));
        Thread keeper = FailedStart.keepers.stream()
                .filter(thread -> !ofOtherContexts.contains(thread))
                .findFirst()
                .orElseThrow();
        keeper.join(TimeUnit.MINUTES.toMillis(1));
        assertFalse(keeper.isAlive());
    }

    @Test
    void shouldNotRepeatAJobWhoseResultCannotBeEncoded() {
        try (AnnotationConfigApplicationContext context = start(Unwritable.class)) {
            SubmittedJob job = context.getBean(NexusdTemplate.class).submit("unwritable", "");
            assertThrows(JobException.class, () -> job.result(Duration.ofMinutes(1)));
            assertEquals(1, context.getBean(Unwritable.class).runs.get());
        }
    }

    @Test
    void shouldRefuseAsyncOnlyWhereAMessageIsAcknowledged() {
        for (Class<?> bean : new Class<?>[] {AsyncWorker.class, AsyncReader.class}) {
            Throwable refusal = assertThrows(RuntimeException.class, () -> start(bean));
            String reason = NestedExceptionUtils.getMostSpecificCause(refusal).getMessage();
            assertTrue(reason.contains("is @Async") && reason.contains("set concurrency"), reason);
        }
        start(AsyncListener.class).close();
    }

    @Test
    void shouldKeepTheReturnedValueAsTheResultOfATrackedJob() {
        try (AnnotationConfigApplicationContext context = start(Thumbnails.class)) {
            NexusdTemplate nexusd = context.getBean(NexusdTemplate.class);
            assertEquals("{\"width\":4}", nexusd.submit("thumbs", new Size(8)).result(Duration.ofMinutes(1)).text());
        }
        Throwable refusal = assertThrows(RuntimeException.class, () -> start(DeferredWorker.class));
        String reason = NestedExceptionUtils.getMostSpecificCause(refusal).getMessage();
        assertTrue(reason.contains("nobody would wait for"), reason);
    }

    @Test
    void shouldWithdrawItsPresentValuesBeforeItStopsServing() {
        Server server;
        try (AnnotationConfigApplicationContext context = start(Server.class)) {
            server = context.getBean(Server.class);
            context.getBean(NexusdClient.class).announce("services/shop", "up");
            assertEquals(
                    1,
                    MESH.client(0)
                            .watchRetained("services/#", change -> {
                                if (change.previous().isPresent()
                                        && change.value().isEmpty()) {
                                    server.left.complete(true);
                                }
                            })
                            .size());
        }
        assertTrue(server.hadLeft);
    }
}
