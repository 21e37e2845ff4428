package io.nexusd.config.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.security.JwtRules;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.KeyProvider;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProviderKeysTest {
    /** Less than the time after which the HTTP client closes an idle connection by itself. */
    private static final int PATIENCE_MS = 25_000;

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final Semaphore changes = new Semaphore(0);
    private final Counter fetches = new SimpleMeterRegistry().counter("fetches");
    private final ProviderKeys keys = new ProviderKeys(vertx, fetches, fetches, changes::release);

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void shouldCloseItsConnectionWhenItStops() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            server.setSoTimeout(PATIENCE_MS);
            URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
            KeyProvider provider = new KeyProvider(url, false, List.of(), "", 3_600_000, Optional.empty());
            JwtRules rules = new JwtRules("issuer", "audience", "sub", "roles", 0);
            context.runOnContext(_ -> keys.follow(JwtVerifier.of(provider, rules)));
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(PATIENCE_MS);
                assertThat(connection.getInputStream().read()).isEqualTo('G');
                connection
                        .getOutputStream()
                        .write("HTTP/1.1 200 OK\r\ncontent-length: 11\r\n\r\n{\"keys\":[]}"
                                .getBytes(StandardCharsets.US_ASCII));
                assertThat(changes.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS))
                        .isTrue();

                context.runOnContext(_ -> keys.stop());

                assertThat(connection.getInputStream().readAllBytes()).startsWith('E', 'T');
            }
        }
    }
}
