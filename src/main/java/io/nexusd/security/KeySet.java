package io.nexusd.security;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.nexusd.telemetry.SafeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A JSON Web Key Set, from a file or a provider. Nimbus parses the keys one by one: {@code JWKSet.parse} refuses a whole set for one key.
 *
 * @param keys the public keys that can verify tokens
 * @param warnings the keys that are ignored, contain a secret, or have the id and type of an earlier one
 */
public record KeySet(JWKSet keys, List<String> warnings) {
    public static final int MAX_BYTES = 1 << 20;
    private static final int MAX_KEYS = 1000;

    /**
     * Parses a document.
     *
     * @throws IOException if it is no key set; the message does not quote it
     */
    public static KeySet parse(String text) throws IOException {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new IOException("the key set has more than " + MAX_BYTES + " bytes; remove keys that are not used");
        }
        Object list;
        try {
            list = StrictJson.object(text).get("keys");
        } catch (IOException e) {
            String remedy = text.stripLeading().startsWith("{")
                    ? ""
                    : "; use the document at the jwks_uri of the issuer, {\"keys\": [...]}";
            throw new IOException(StrictJson.problem("the key set", text, e) + remedy, e);
        }
        if (!(list instanceof List<?> entries) || entries.size() > MAX_KEYS) {
            throw new IOException("the key set must have a list 'keys' of at most " + MAX_KEYS + " keys");
        }
        return of(entries);
    }

    private static KeySet of(List<?> entries) {
        List<JWK> keys = new ArrayList<>();
        List<String> warnings = new ArrayList<>();

        Set<String> ids = new HashSet<>();
        for (int i = 0; i < entries.size(); i++) {
            if (!(entries.get(i) instanceof Map<?, ?> json)) {
                warnings.add("key " + (i + 1) + " is ignored: it is not an object");
                continue;
            }
            String name =
                    "key " + (i + 1) + (json.get("kid") instanceof String id ? " ('" + SafeText.of(id) + "')" : "");
            try {
                JWK key = JwtKey.parse(json);
                keys.add(key);
                if (!key.getKeyID().isEmpty() && !ids.add(key.getKeyType() + " " + key.getKeyID())) {
                    warnings.add(name + " has the 'kid' of an earlier key of its type; tokens of both are accepted");
                }
                if (json.containsKey("d")) {
                    warnings.add(
                            name + " contains the private key, with which each node could make tokens; remove 'd'");
                }
            } catch (GeneralSecurityException e) {
                warnings.add(name + " is ignored: " + e.getMessage());
            }
        }
        return new KeySet(new JWKSet(keys), List.copyOf(warnings));
    }

    /** Whether the document lists no key at all. */
    boolean isEmpty() {
        return keys.isEmpty() && warnings.isEmpty();
    }
}
