package io.nexusd.config.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.nexusd.security.KeyProvider;
import io.nexusd.security.KeySet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Providers that answer wrongly. */
class ProviderClientTest {
    private static final String DISCOVERY = "/realm/.well-known/openid-configuration";
    private static final String KEY =
            "{'kty':'OKP','crv':'Ed25519','kid':'a','x':'11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo'}";

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private String base;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        base = "http://localhost:" + server.getAddress().getPort();
        serve("/keys", 200, "{'keys':[{'kty':'RSA','use':'enc'}," + KEY + "]}");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldDiscoverTheUsableKeysWithTheToken() throws KeySourceException {
        serve(DISCOVERY, 200, "{'issuer':'" + base + "/realm/','jwks_uri':'" + base + "/keys'}");
        assertThat(fetch("/realm/", true, 60_000)).extracting(JWK::getKeyID).containsExactly("a");
        assertThat(requests).containsExactly(DISCOVERY + " Bearer secret", "/keys Bearer secret");
    }

    @Test
    void shouldRefuseTheConfigurationOfAnotherIssuer() {
        serve(DISCOVERY, 200, "{'issuer':'" + base + "','jwks_uri':'" + base + "/keys'}");
        assertFails("/realm", true, "auth.jwt.issuer must be exactly that");
        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldHoldADiscoveredUrlToTheRulesOfAConfiguredOne() {
        serve(
                DISCOVERY,
                200,
                "{'issuer':'" + base + "/realm','jwks_uri':'" + base.replace("//", "//user@") + "/keys'}");
        assertFails("/realm", true, "contains a user");
        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldFollowNoRedirect() {
        on("/moved", exchange -> {
            exchange.getResponseHeaders().add("location", base + "/keys");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        assertFails("/moved", false, "redirects are not followed");
        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldTakeNoOtherAnswerForAKeySet() {
        serve("/denied", 403, "{'keys':[]}");
        assertFails("/denied", false, "status 403; check auth.jwt.token-file");
        serve("/page", 200, "<html>");
        assertFails("/page", false, "not a JSON object");
        serve("/error", 200, "{}");
        assertFails("/error", false, "must have a list 'keys'");
    }

    @Test
    void shouldLimitAnEndlessAnswer() {
        on("/endless", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            while (true) {
                exchange.getResponseBody().write(new byte[8192]);
            }
        });
        assertFails("/endless", false, "more than " + KeySet.MAX_BYTES + " bytes");
    }

    @Test
    void shouldLimitTheTimeOfAnUnfinishedAnswer() {
        on("/slow", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        assertThatThrownBy(() -> fetch("/slow", false, 500)).hasMessageContaining("within 500 ms");
    }

    private void assertFails(String path, boolean isDiscovered, String text) {
        assertThatThrownBy(() -> fetch(path, isDiscovered, 60_000))
                .isInstanceOf(KeySourceException.class)
                .hasMessageContaining(text);
    }

    private List<JWK> fetch(String path, boolean isDiscovered, long timeoutMs) throws KeySourceException {
        KeyProvider provider =
                new KeyProvider(URI.create(base + path), isDiscovered, List.of(), "secret", 1000, Optional.empty());
        return new ProviderClient(provider, timeoutMs).getJWKSet(null, 0, null).getKeys();
    }

    private void serve(String path, int status, String json) {
        on(path, exchange -> {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
            exchange.close();
        });
    }

    private void on(String path, HttpHandler handler) {
        server.createContext(path, exchange -> {
            requests.add(path + " " + exchange.getRequestHeaders().getFirst("authorization"));
            handler.handle(exchange);
        });
    }
}
