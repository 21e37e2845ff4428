package io.nexusd.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A public key that signs tokens. Nimbus decodes keys and verifies signatures. For Ed25519 it would need Google Tink, so the JDK verifies those.
 *
 * @param id its {@code kid}, empty for none
 * @param algorithms the algorithms that tokens may name with this key
 * @param credential identifies the key and the rules under which its tokens were accepted; the same for all its tokens
 * @param number its {@code n} or {@code x}, as the key set writes it
 */
record JwtKey(String id, PublicKey key, Set<JWSAlgorithm> algorithms, String credential, String number) {
    /** Without {@code none} and the algorithms with shared secrets. */
    static final Set<String> ALGORITHMS =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA", "Ed25519");

    private static final Map<String, JWSAlgorithm> CURVES =
            Map.of("P-256", JWSAlgorithm.ES256, "P-384", JWSAlgorithm.ES384, "P-521", JWSAlgorithm.ES512);
    private static final int FINGERPRINT_DIGITS = 16;
    private static final int MIN_RSA_BITS = 2048;
    private static final int ED25519_BYTES = 32;

    /** The beginning of an Ed25519 key in X.509 encoding (RFC 8410). */
    private static final String ED25519_HEADER = "302a300506032b6570032100";

    /** Makes a key from a JSON Web Key. The message of an exception says why it cannot be used. */
    static JwtKey of(Map<String, Object> jwk, JwtRules rules) throws GeneralSecurityException {
        require(jwk.get("use") == null || "sig".equals(jwk.get("use")), "its 'use' is not 'sig'");
        require(jwk.get("kid") == null || jwk.get("kid") instanceof String, "its 'kid' is not a text");
        try {
            return switch (String.valueOf(jwk.get("kty"))) {
                case "RSA" -> of(jwk, rules, rsa(jwk), JWSAlgorithm.Family.RSA);
                case "EC" -> of(jwk, rules, ec(jwk), Set.of(CURVES.get(String.valueOf(jwk.get("crv")))));
                case "OKP" -> of(jwk, rules, ed25519(jwk), Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519));
                case "oct" ->
                    throw new InvalidKeyException("'oct' is a shared secret, with which each node could make tokens");
                default -> throw new InvalidKeyException("its 'kty' is not RSA, EC or OKP");
            };
        } catch (JOSEException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
    }

    private static JwtKey of(Map<String, Object> jwk, JwtRules rules, PublicKey key, Set<JWSAlgorithm> possible)
            throws InvalidKeyException {
        Set<JWSAlgorithm> algorithms = possible.stream()
                .filter(algorithm ->
                        jwk.get("alg") == null || algorithm.getName().equals(jwk.get("alg")))
                .collect(Collectors.toUnmodifiableSet());
        require(!algorithms.isEmpty(), "its 'alg' is not a signature algorithm for it");
        String id = jwk.get("kid") instanceof String text ? text : "";
        String fingerprint = Sha256.hex(String.join(
                        "\n",
                        Base64URL.encode(key.getEncoded()).toString(),
                        rules.issuer(),
                        rules.audience(),
                        rules.principalClaim(),
                        rules.rolesClaim()))
                .substring(0, FINGERPRINT_DIGITS);
        return new JwtKey(
                id, key, algorithms, "jwt:" + (PrincipalNames.isVisible(id) ? id + "/" : "") + fingerprint, (String)
                        jwk.get(key.getAlgorithm().equals("RSA") ? "n" : "x"));
    }

    /** Whether a signature is valid. A malformed one is not. */
    boolean verifies(JWSAlgorithm algorithm, byte[] signed, Base64URL signature) {
        try {
            if (key instanceof EdECPublicKey) {
                Signature verifier = Signature.getInstance("Ed25519");
                verifier.initVerify(key);
                verifier.update(signed);
                byte[] bytes = signature.decode();
                // The JDK ignores zeros after a signature.
                return bytes.length == 2 * ED25519_BYTES && verifier.verify(bytes);
            }
            JWSHeader header = new JWSHeader(algorithm);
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

    private static PublicKey rsa(Map<String, Object> jwk) throws InvalidKeyException, JOSEException {
        Base64URL modulus = member(jwk, "n");
        int bits = modulus.decodeToBigInteger().bitLength();
        require(bits >= MIN_RSA_BITS, "it has " + bits + " bits; RSA keys need " + MIN_RSA_BITS + " or more");
        return new RSAKey.Builder(modulus, member(jwk, "e")).build().toPublicKey();
    }

    private static PublicKey ec(Map<String, Object> jwk) throws InvalidKeyException, JOSEException {
        String curve = String.valueOf(jwk.get("crv"));
        require(CURVES.containsKey(curve), "its 'crv' is not P-256, P-384 or P-521");
        try {
            return new ECKey.Builder(Curve.parse(curve), member(jwk, "x"), member(jwk, "y"))
                    .build()
                    .toPublicKey();
        } catch (RuntimeException e) {
            throw new InvalidKeyException("its 'x' and 'y' are not a point of the curve", e);
        }
    }

    private static PublicKey ed25519(Map<String, Object> jwk) throws GeneralSecurityException {
        require("Ed25519".equals(jwk.get("crv")), "its 'crv' is not Ed25519");
        byte[] key = member(jwk, "x").decode();
        require(key.length == ED25519_BYTES, "its 'x' does not have " + ED25519_BYTES + " bytes");
        byte[] encoded = HexFormat.of().parseHex(ED25519_HEADER + HexFormat.of().formatHex(key));
        return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
    }

    private static Base64URL member(Map<String, Object> jwk, String name) throws InvalidKeyException {
        require(jwk.get(name) instanceof String text && !text.isEmpty(), "it has no '" + name + "'");
        Base64URL value = new Base64URL((String) jwk.get(name));
        require(isCanonical(value), "its '" + name + "' is not base64url without padding");
        return value;
    }

    private static void require(boolean condition, String otherwise) throws InvalidKeyException {
        if (!condition) {
            throw new InvalidKeyException(otherwise);
        }
    }
}
