package io.nexusd.transport.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import io.nexusd.model.TlsEngine;
import io.nexusd.model.TlsVersion;
import io.nexusd.security.Identity;
import io.nexusd.security.KeyKinds;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.SSLEngineOptions;
import java.util.List;
import java.util.Optional;

/** The choice of the implementation of TLS. Loading the library of OpenSSL blocks for some time. */
final class TlsEngines {
    /** In order of preference: the encryption with the shorter key is faster, and no less secure in practice. */
    static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    private TlsEngines() {}

    /**
     * Returns the implementation for a setting.
     *
     * @throws IllegalStateException if OpenSSL is required and its library cannot be loaded
     */
    static SslProvider provider(TlsEngine engine) {
        if (engine == TlsEngine.JDK) {
            return SslProvider.JDK;
        }
        if (OpenSsl.isAvailable()) {
            return SslProvider.OPENSSL;
        }
        if (engine == TlsEngine.OPENSSL) {
            throw new IllegalStateException("the library of OpenSSL cannot be loaded (" + reason()
                    + "); set tls.engine to auto or jdk, or provide a temporary folder that allows execution");
        }
        return SslProvider.JDK;
    }

    /** Returns the setting for one side of a connection: {@code auto} means the JDK for a key that OpenSSL cannot use. */
    static TlsEngine forKey(TlsEngine engine, Optional<Identity> own) {
        return engine == TlsEngine.AUTO
                        && own.filter(identity -> KeyKinds.needsJdk(identity.key()))
                                .isPresent()
                ? TlsEngine.JDK
                : engine;
    }

    /** Why the library of OpenSSL cannot be loaded; empty if it is loaded. */
    static String reason() {
        Throwable cause = OpenSsl.unavailabilityCause();
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }

    static SSLEngineOptions options(TlsEngine engine) {
        return provider(engine) == SslProvider.OPENSSL ? new OpenSSLEngineOptions() : new JdkSSLEngineOptions();
    }

    static List<String> protocols(TlsVersion lowest) {
        return lowest == TlsVersion.TLS_1_3 ? List.of("TLSv1.3") : List.of("TLSv1.3", "TLSv1.2");
    }
}
