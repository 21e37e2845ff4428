package io.nexusd.model;

/** The implementation of TLS. */
public enum TlsEngine {
    /** OpenSSL where its library loads, otherwise that of the JDK. */
    AUTO,
    OPENSSL,
    JDK
}
