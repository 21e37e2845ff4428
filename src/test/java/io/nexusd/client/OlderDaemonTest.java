package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The calls about tracked jobs at a daemon that lacks them. */
class OlderDaemonTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void shouldAskForAnUpgrade() {
        int port = vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .putHeader("content-type", "application/grpc")
                        .putHeader("grpc-status", String.valueOf(GrpcStatus.UNIMPLEMENTED.code))
                        .end())
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        String id = UUID.randomUUID().toString();
        try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + port)) {
            assertThatThrownBy(() -> client.job(id)).hasMessageContaining("upgrade the daemon");
            assertThatThrownBy(() -> client.cancel(id)).hasMessageContaining("upgrade the daemon");
            assertThatThrownBy(() -> client.result(id, Duration.ofMinutes(1)))
                    .hasMessageContaining("upgrade the daemon");
        }
    }
}
