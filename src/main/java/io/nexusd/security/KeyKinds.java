package io.nexusd.security;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;

/** The kinds of keys with which the implementations of TLS can sign and verify a handshake. */
public final class KeyKinds {
    static final String SUPPORTED =
            "use RSA with 2048 bits or more, EC with the named curve P-256, P-384 or P-521, Ed25519 or Ed448";

    /** The JDK refuses shorter keys. */
    private static final int MIN_RSA_BITS = 1024;

    private KeyKinds() {}

    /** Whether the JDK can use a key. */
    static boolean isSupported(Key key) {
        return key instanceof RSAKey rsa
                ? rsa.getModulus().bitLength() >= MIN_RSA_BITS
                : key instanceof EdECKey || !needsJdk(key) || isOn(key, "secp521r1");
    }

    /** Whether BoringSSL, as Netty configures it, cannot use a key. */
    public static boolean needsJdk(Key key) {
        return !key.getAlgorithm().equals("RSA") && !isOn(key, "secp256r1") && !isOn(key, "secp384r1");
    }

    private static boolean isOn(Key key, String curve) {
        try {
            AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
            named.init(new ECGenParameterSpec(curve));
            return key instanceof ECKey ec
                    && ec.getParams()
                            .getCurve()
                            .equals(named.getParameterSpec(ECParameterSpec.class)
                                    .getCurve());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
