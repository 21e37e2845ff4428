package io.nexusd.transport.tls;

import io.nexusd.model.TlsEngine;
import io.nexusd.model.TlsVersion;
import io.nexusd.security.Identity;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * TLS of a client.
 *
 * @param identity the certificate that the client presents, if any
 * @param trust verifies the certificate of the server
 * @param verifiesHost whether the certificate has to name the host that was dialed
 */
public record ClientTls(
        Optional<Identity> identity,
        TrustManager trust,
        boolean verifiesHost,
        TlsVersion minVersion,
        TlsEngine engine) {

    /** An old server without TLS may wait for the end of what it takes for a request. */
    private static final int HANDSHAKE_SECONDS = 3;

    /**
     * The client of an application or an operator.
     *
     * @param authorities those that are trusted; if there is none, those of the JDK are
     */
    public static ClientTls ofApplication(List<X509Certificate> authorities, Optional<Identity> identity) {
        return new ClientTls(identity, KeyStores.trust(authorities), true, TlsVersion.TLS_1_2, TlsEngine.AUTO);
    }

    /** Returns a context of the JDK, for client libraries that make connections of their own. */
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        KeyManager[] keys =
                identity.map(own -> KeyStores.keys(own).getKeyManagers()).orElse(null);
        context.init(keys, new TrustManager[] {trust}, null);
        return context;
    }

    /** Returns the settings for a server whose key OpenSSL cannot verify; empty if the implementation is prescribed. */
    public Optional<ClientTls> withJdk() {
        return engine == TlsEngine.AUTO
                ? Optional.of(new ClientTls(identity, trust, verifiesHost, minVersion, TlsEngine.JDK))
                : Optional.empty();
    }

    public HttpClientOptions applyTo(HttpClientOptions options) {
        options.setSsl(true)
                .setUseAlpn(true)
                .setSslEngineOptions(TlsEngines.options(TlsEngines.forKey(engine, identity)))
                .setTrustOptions(TrustOptions.wrap(trust))
                .setVerifyHost(verifiesHost)
                .setSslHandshakeTimeout(HANDSHAKE_SECONDS)
                .setEnabledSecureTransportProtocols(new LinkedHashSet<>(TlsEngines.protocols(minVersion)));
        identity.ifPresent(own -> options.setKeyCertOptions(KeyCertOptions.wrap(new ClientKey(own))));
        return options;
    }
}
