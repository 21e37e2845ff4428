package io.nexusd.config.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import io.nexusd.security.KeyProvider;
import io.nexusd.security.KeySet;
import io.nexusd.security.StrictJson;
import io.nexusd.telemetry.SafeText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the key set of a provider, after its OpenID configuration if the URL is discovered. Blocks; one fetch follows another. The retriever
 * of Nimbus is not used, because it follows redirects and limits the time of each read only.
 */
final class ProviderClient implements JWKSetSource<SecurityContext> {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderClient.class);

    private final KeyProvider provider;
    private final long timeoutMs;
    /** Made at the first fetch, which is not on an event loop. */
    private volatile HttpClient http;

    private List<String> loggedWarnings = List.of();

    /**
     * Creates the client.
     *
     * @param timeoutMs the limit for each request, from connecting to the last byte
     */
    ProviderClient(KeyProvider provider, long timeoutMs) {
        this.provider = provider;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public JWKSet getJWKSet(JWKSetCacheRefreshEvaluator evaluator, long nowMs, SecurityContext context)
            throws KeySourceException {
        try {
            KeySet set = KeySet.parse(get(provider.isDiscovered() ? discover() : provider.url()));
            if (!set.warnings().equals(loggedWarnings)) {
                loggedWarnings = set.warnings();
                loggedWarnings.stream().limit(10).forEach(warning -> LOG.info("jwt keys: {}", warning));
            }
            return set.keys();
        } catch (IOException | GeneralSecurityException e) {
            throw new KeySourceException(e.getMessage(), e);
        }
    }

    private URI discover() throws IOException, GeneralSecurityException {
        String issuer = provider.url().toString();
        URI url = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
        String text = get(url);
        Map<String, Object> document;
        try {
            document = StrictJson.object(text);
        } catch (IOException e) {
            throw new IOException(url + " is not a JSON object; check auth.jwt.issuer", e);
        }
        if (!issuer.equals(document.get("issuer"))) {
            throw new IOException(url + " names the issuer '" + SafeText.excerpt(String.valueOf(document.get("issuer")))
                    + "'; auth.jwt.issuer must be exactly that");
        }
        if (!(document.get("jwks_uri") instanceof String keys)) {
            throw new IOException(url + " has no jwks_uri; set auth.jwt.keys");
        }
        String problem = KeyProvider.problemWith(keys).orElse("");
        if (problem.isEmpty() && KeyProvider.isLoopback(URI.create(keys)) && !KeyProvider.isLoopback(url)) {
            problem = "names this host, although the issuer is on another one; set auth.jwt.keys";
        }
        if (!problem.isEmpty()) {
            throw new IOException("the jwks_uri of " + url + " " + problem);
        }
        return URI.create(keys);
    }

    private String get(URI url) throws IOException, GeneralSecurityException {
        if (!url.getScheme().equalsIgnoreCase("https")
                && !provider.proxy().map(KeyProvider::isLoopback).orElse(true)) {
            throw new IOException(url + " would pass a proxy on another host in plaintext; use https, or no proxy");
        }
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url).header("accept", "application/json, application/jwk-set+json");
        if (!provider.token().isEmpty()) {
            request.header("authorization", "Bearer " + provider.token());
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> exchange = http().sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                            if (body.size() + bytes.length > KeySet.MAX_BYTES) {
                                status.completeExceptionally(
                                        new IOException("the answer has more than " + KeySet.MAX_BYTES + " bytes"));
                            } else {
                                body.writeBytes(bytes);
                            }
                        })));
        var _ = exchange.whenComplete((response, failure) -> {
            if (failure == null) {
                status.complete(response.statusCode());
            } else {
                status.completeExceptionally(failure);
            }
        });
        try {
            int code = status.get(timeoutMs, TimeUnit.MILLISECONDS);
            if (code != 200) {
                throw new IOException(url + " answers with status " + code + remedy(code));
            }
            return body.toString(StandardCharsets.UTF_8);
        } catch (TimeoutException e) {
            throw new IOException(url + " has not answered within " + timeoutMs + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(
                    url
                            + provider.proxy()
                                    .map(proxy -> " through the proxy " + proxy)
                                    .orElse("") + ": " + describe(e.getCause()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the daemon is stopping", e);
        } finally {
            exchange.cancel(true);
        }
    }

    private static String remedy(int status) {
        if (status == 407) {
            return "; let the proxy admit this host without a password";
        }
        if (status == 401 || status == 403) {
            return "; check auth.jwt.token-file";
        }
        return status / 100 == 3 ? "; redirects are not followed, set auth.jwt.keys to the final URL" : "";
    }

    /** The client quotes what it cannot parse, so only a part of its message is used. */
    private static String describe(Throwable failure) {
        if (failure instanceof ConnectException) {
            return "no connection; check the name, the port and the firewall";
        }
        return SafeText.excerpt(String.valueOf(failure.getMessage()))
                + (failure instanceof SSLException ? "; check auth.jwt.ca" : "");
    }

    private HttpClient http() throws IOException, GeneralSecurityException {
        if (http == null) {
            HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
            provider.proxy()
                    .ifPresent(proxy -> builder.proxy(
                            ProxySelector.of(InetSocketAddress.createUnresolved(proxy.getHost(), proxy.getPort()))));
            http = provider.authorities().isEmpty()
                    ? builder.build()
                    : builder.sslContext(trusting()).build();
        }
        return http;
    }

    private SSLContext trusting() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < provider.authorities().size(); i++) {
            store.setCertificateEntry("authority-" + i, provider.authorities().get(i));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    @Override
    public void close() {
        if (http != null) {
            http.shutdownNow();
        }
    }
}
