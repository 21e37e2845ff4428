package io.nexusd.transport.tls;

import io.nexusd.security.Identity;
import io.nexusd.security.KeyKinds;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Presents the certificate of a client whichever authorities the server names. The managers of the JDK would send none instead: the client
 * would be anonymous, and neither side could say why. Thread-safe.
 */
public final class ClientKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";
    private static final String ASKED = "nexusd.certificate-requested";

    private final Identity identity;

    ClientKey(Identity identity) {
        this.identity = identity;
    }

    /** Whether the server asked for a certificate, but offered no signature algorithm for this key. */
    public static boolean wasLeftOut(SSLSession session) {
        return session != null && session.getValue(ASKED) != null && session.getLocalCertificates() == null;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        if (KeyKinds.needsJdk(identity.key())) {
            engine.getHandshakeSession().putValue(ASKED, true);
        }
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return List.of(keyTypes).contains(identity.key().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity.key();
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
