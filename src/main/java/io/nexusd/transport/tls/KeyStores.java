package io.nexusd.transport.tls;

import io.nexusd.security.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Managers of the JDK for certificates that were parsed before. */
final class KeyStores {
    /** A store of this type encrypts no key in memory. One of the default type spends a tenth of a second of CPU time on each. */
    static final String TYPE = "JKS";

    private static final char[] NO_PASSWORD = {};

    private KeyStores() {}

    /** Returns the verification of certificate chains by these authorities; if there is none, by those of the JDK. */
    static X509TrustManager trust(List<X509Certificate> authorities) {
        try {
            KeyStore store = null;
            if (!authorities.isEmpty()) {
                store = empty();
                for (int i = 0; i < authorities.size(); i++) {
                    store.setCertificateEntry("ca-" + i, authorities.get(i));
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager found) {
                    return found;
                }
            }
            throw new IllegalStateException("the JDK has no manager for X.509 certificates");
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("certificates that were parsed cannot be used", e);
        }
    }

    /** Returns a manager with one identity. */
    static KeyManagerFactory keys(Identity identity) {
        try {
            KeyStore store = empty();
            store.setKeyEntry(
                    "own", identity.key(), NO_PASSWORD, identity.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("a certificate that was parsed cannot be used", e);
        }
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(TYPE);
        store.load(null, null);
        return store;
    }
}
