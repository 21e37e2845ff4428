package io.nexusd.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sessions do not depend on a protocol: a frontend in memory uses them without gRPC. */
class ProtocolFreeSessionsTest {
    @Test
    void shouldServeSubscribersWithoutLoadingAnyClassOfGrpcOrItsMessages() throws Exception {
        Map<?, ?> result;
        List<String> loaded;
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (RecordingLoader loader = new RecordingLoader()) {
            // Libraries search for their services there.
            Thread.currentThread().setContextClassLoader(loader);
            Callable<?> run = (Callable<?>) loader.loadClass(MemoryRun.class.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            result = (Map<?, ?>) run.call();
            loaded = loader.loaded();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
        List<String> numbers =
                IntStream.rangeClosed(1, 60).mapToObj(i -> "a/b=" + i).toList();
        assertThat(result.get("first")).isEqualTo(numbers.subList(0, 20));
        assertThat(result.get("paused")).isEqualTo(true);
        assertThat(result.get("replayed")).isEqualTo(numbers.subList(20, 40));
        assertThat(result.get("live")).isEqualTo(numbers.subList(40, 60));
        assertThat(result.get("unaccounted")).isEqualTo(0L);
        assertThat(loaded)
                .contains("io.nexusd.core.session.service.Sessions", "io.nexusd.core.routing.RouterVerticle")
                // The router has generated control messages (ADR 280).
                .filteredOn(name -> !name.matches("io\\.nexusd\\.proto\\.(admin|jobs|mqtt|notes|views)\\..*"))
                .noneMatch(name -> Stream.of(
                                "io.grpc.",
                                "io.vertx.grpc.",
                                "io.nexusd.proto.",
                                "io.nexusd.transport.",
                                "io.nexusd.frontend.grpc.")
                        .anyMatch(name::startsWith));
    }
}
