package io.nexusd.model;

/** The lowest accepted version of TLS. */
public enum TlsVersion {
    TLS_1_2("1.2"),
    TLS_1_3("1.3");

    private final String text;

    TlsVersion(String text) {
        this.text = text;
    }

    /** The version as in the configuration. */
    public String text() {
        return text;
    }
}
