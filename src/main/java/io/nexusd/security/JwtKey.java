package io.nexusd.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A public key that signs tokens. Nimbus parses it, matches it to tokens and verifies signatures. For Ed25519 it would need Google Tink,
 * so the JDK verifies those.
 *
 * @param jwk its {@code kid} is empty for none
 * @param credentials by audience; each identifies the key and the rules under which a token was accepted
 * @param number its {@code n} or {@code x}, as the key set writes it
 */
record JwtKey(JWK jwk, PublicKey key, Map<String, String> credentials, String number) {
    /** Without {@code none} and the algorithms with shared secrets. */
    static final Set<String> ALGORITHMS =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA", "Ed25519");

    private static final Map<String, List<String>> NUMBERS_BY_TYPE =
            Map.of("RSA", List.of("n", "e"), "EC", List.of("x", "y"), "OKP", List.of("x"));
    private static final Set<String> CURVES = Set.of("P-256", "P-384", "P-521");
    private static final int FINGERPRINT_DIGITS = 16;
    private static final int MIN_RSA_BITS = 2048;
    private static final int ED25519_BYTES = 32;

    /** The beginning of an Ed25519 key in X.509 encoding (RFC 8410). */
    private static final String ED25519_HEADER = "302a300506032b6570032100";

    /** Returns the public part of a JSON Web Key. The message of an exception says why it cannot be used. */
    static JWK parse(Map<?, ?> json) throws GeneralSecurityException {
        JWK jwk;
        try {
            jwk = JWK.parse(publicMembers(json));
            int bits = jwk instanceof RSAKey rsa
                    ? rsa.getModulus().decodeToBigInteger().bitLength()
                    : MIN_RSA_BITS;
            require(bits >= MIN_RSA_BITS, "it has " + bits + " bits; RSA keys need " + MIN_RSA_BITS + " or more");
            publicKey(jwk);
        } catch (ParseException | JOSEException | RuntimeException e) {
            throw new InvalidKeyException(
                    "EC".equals(json.get("kty")) ? "its 'x' and 'y' are not a point of the curve" : e.getMessage(), e);
        }
        require(
                ALGORITHMS.stream().anyMatch(name -> isFor(jwk, JWSAlgorithm.parse(name))),
                "its 'alg' is not a signature algorithm for it");
        return jwk;
    }

    /** Returns the key for a result of {@link #parse}. */
    static JwtKey of(JWK jwk, JwtRules rules) {
        PublicKey key;
        try {
            key = publicKey(jwk);
        } catch (GeneralSecurityException | JOSEException e) {
            throw new IllegalArgumentException("the key was not checked", e);
        }

        String prefix = PrincipalNames.isVisible(jwk.getKeyID()) ? jwk.getKeyID() + "/" : "";
        String number = String.valueOf(jwk.getRequiredParams().get(jwk instanceof RSAKey ? "n" : "x"));
        Map<String, String> credentials = new HashMap<>();
        for (String audience : rules.audiences()) {
            String hash = Sha256.hex(Base64URL.encode(key.getEncoded()) + "\n" + rules.identity(audience));
            credentials.put(audience, "jwt:" + prefix + hash.substring(0, FINGERPRINT_DIGITS));
        }
        return new JwtKey(jwk, key, Map.copyOf(credentials), number);
    }

    private static PublicKey publicKey(JWK jwk) throws GeneralSecurityException, JOSEException {
        return jwk instanceof OctetKeyPair pair ? ed25519(pair.getDecodedX()) : ((AsymmetricJWK) jwk).toPublicKey();
    }

    /** Returns the members that verification needs. Nimbus would accept secrets and weak curves, and refuse a key for an unused member. */
    private static Map<String, Object> publicMembers(Map<?, ?> json) throws InvalidKeyException {
        String type = String.valueOf(json.get("kty"));
        String curve = String.valueOf(json.get("crv"));
        Object id = Objects.requireNonNullElse(json.get("kid"), "");
        require(json.get("use") == null || "sig".equals(json.get("use")), "its 'use' is not 'sig'");
        require(
                json.get("key_ops") == null || (json.get("key_ops") instanceof List<?> uses && uses.contains("verify")),
                "its 'key_ops' do not include 'verify'");
        require(id instanceof String, "its 'kid' is not a text");
        require(!type.equals("oct"), "'oct' is a shared secret, with which each node could make tokens");
        require(NUMBERS_BY_TYPE.containsKey(type), "its 'kty' is not RSA, EC or OKP");
        require(!type.equals("EC") || CURVES.contains(curve), "its 'crv' is not P-256, P-384 or P-521");
        require(!type.equals("OKP") || curve.equals("Ed25519"), "its 'crv' is not Ed25519");
        Map<String, Object> members = new HashMap<>(Map.of("kty", type, "crv", curve, "kid", id));
        members.put("alg", Objects.toString(json.get("alg"), null));
        for (String name : NUMBERS_BY_TYPE.get(type)) {
            String number = json.get(name) instanceof String text ? text : "";
            require(!number.isEmpty(), "it has no '" + name + "'");
            require(isCanonical(new Base64URL(number)), "its '" + name + "' is not base64url without padding");
            members.put(name, number);
        }
        return members;
    }

    /** Whether a token with a header may be signed with this key. The ids count only if both have one. */
    boolean matches(JWSHeader header) {
        return (header.getKeyID() == null || jwk.getKeyID().isEmpty() || isNamedIn(header))
                && isFor(jwk, header.getAlgorithm());
    }

    /** Whether a header has the id of this key. */
    boolean isNamedIn(JWSHeader header) {
        return jwk.getKeyID().equals(header.getKeyID());
    }

    private static boolean isFor(JWK jwk, JWSAlgorithm algorithm) {
        return JWKMatcher.forJWSHeader(new JWSHeader(algorithm)).matches(jwk)
                && (!(jwk instanceof ECKey ec)
                        || Curve.forJWSAlgorithm(algorithm).contains(ec.getCurve()));
    }

    /** Whether a signature is valid. A malformed one is not. */
    boolean verifies(JWSHeader header, byte[] signed, Base64URL signature) {
        try {
            if (jwk instanceof OctetKeyPair) {
                Signature verifier = Signature.getInstance("Ed25519");
                verifier.initVerify(key);
                verifier.update(signed);
                byte[] bytes = signature.decode();
                // The JDK ignores zeros after a signature.
                return bytes.length == 2 * ED25519_BYTES && verifier.verify(bytes);
            }
            return new DefaultJWSVerifierFactory()
                    .createJWSVerifier(header, key)
                    .verify(header, signed, signature);
        } catch (GeneralSecurityException | JOSEException e) {
            return false;
        }
    }

    /** Whether a text is the only spelling of its bytes. Nimbus skips other characters, so one token would have many spellings. */
    static boolean isCanonical(Base64URL text) {
        return text.toString().chars().allMatch(c -> c < 0x80)
                && Base64URL.encode(text.decode()).equals(text);
    }

    private static PublicKey ed25519(byte[] key) throws GeneralSecurityException {
        require(key.length == ED25519_BYTES, "its 'x' does not have " + ED25519_BYTES + " bytes");
        byte[] encoded = HexFormat.of().parseHex(ED25519_HEADER + HexFormat.of().formatHex(key));
        return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
    }

    private static void require(boolean condition, String otherwise) throws InvalidKeyException {
        if (!condition) {
            throw new InvalidKeyException(otherwise);
        }
    }
}
