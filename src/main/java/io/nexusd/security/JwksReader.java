package io.nexusd.security;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.nexusd.telemetry.SafeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reader of a JSON Web Key Set. Keys that cannot be used are left out with a warning. */
final class JwksReader {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_KEYS = 1000;
    private static final Pattern NUMBER = Pattern.compile("[\\w-]{40,}");

    private final JwtRules rules;
    private final List<JwtKey> keys = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private boolean isKeySet;
    private boolean isEmptied;

    /** What may be numbers of keys in a key set with a syntax error. */
    private final Set<String> numbers = new HashSet<>();

    private JwksReader(JwtRules rules) {
        this.rules = rules;
    }

    static JwtVerifier.Parsed read(String jwks, JwtRules rules) {
        JwksReader reader = new JwksReader(rules);
        if (rules.issuer().isBlank()
                || rules.audience().isBlank()
                || rules.principalClaim().isBlank()) {
            reader.problems.add("the issuer, the audience and the claim of the principal must be set");
        }
        reader.read(jwks);
        Optional<JwtVerifier> verifier =
                reader.problems.isEmpty() ? Optional.of(new JwtVerifier(rules, reader.keys)) : Optional.empty();
        Set<String> listed = Stream.concat(reader.keys.stream().map(JwtKey::credential), reader.numbers.stream())
                .collect(Collectors.toUnmodifiableSet());
        return new JwtVerifier.Parsed(
                verifier,
                reader.problems,
                reader.warnings,
                reader.isKeySet || reader.isEmptied ? Optional.of(listed) : Optional.empty(),
                reader.isEmptied);
    }

    private void read(String jwks) {
        if (jwks.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            problems.add("the key set has more than " + MAX_BYTES + " bytes; remove keys that are not used");
            return;
        }
        isEmptied = jwks.isBlank();
        Object list;
        try {
            Map<String, Object> set = StrictJson.object(jwks);
            list = set.get("keys");
            isKeySet = set.isEmpty() || (set.containsKey("keys") && list == null);
        } catch (IOException e) {
            problems.add(place(e) + "the key set is not a JSON object" + syntaxError(jwks, e));
            // Who deletes a key in an editor easily leaves a comma behind.
            isKeySet = jwks.contains("\"keys\"") && jwks.strip().endsWith("}") && !isIncomplete(e);
            NUMBER.matcher(jwks).results().forEach(found -> numbers.add(found.group()));
            return;
        }
        if (!(list instanceof List<?> entries) || entries.size() > MAX_KEYS) {
            problems.add("the key set must have a list 'keys' of at most " + MAX_KEYS + " keys");
            return;
        }
        isKeySet = true;
        isEmptied = entries.isEmpty();
        for (int i = 0; i < entries.size(); i++) {
            key("key " + (i + 1), entries.get(i));
        }
        if (keys.isEmpty()) {
            problems.add("the key set has no usable key; add an RSA key of 2048 bits or more, an EC key (P-256, P-384,"
                    + " P-521) or an Ed25519 key");
        }
    }

    private void key(String position, Object entry) {
        if (!(entry instanceof Map<?, ?> jwk)) {
            warnings.add(position + " is ignored: it is not an object");
            return;
        }
        String name = jwk.get("kid") instanceof String id ? position + " ('" + SafeText.of(id) + "')" : position;
        try {
            JwtKey key = JwtKey.of(jwk, rules);
            keys.add(key);
            if (!key.jwk().getKeyID().isEmpty() && !ids.add(key.jwk().getKeyID())) {
                problems.add(name + " has the 'kid' of an earlier key; remove one of them");
            }
        } catch (GeneralSecurityException e) {
            warnings.add(name + " is ignored: " + e.getMessage());
            return;
        }
        if (jwk.containsKey("d")) {
            warnings.add(name + " contains the private key, with which each node could make tokens; remove 'd'");
        }
    }

    private static boolean isIncomplete(IOException e) {
        return String.valueOf(e.getMessage()).startsWith("Unexpected end-of-input");
    }

    private static String place(IOException e) {
        return e instanceof JsonProcessingException json && json.getLocation() != null
                ? "line " + json.getLocation().getLineNr() + ": "
                : "";
    }

    /** Describes an error without the message of the parser, which may quote a secret if the path names the wrong file. */
    private static String syntaxError(String jwks, IOException e) {
        String message = String.valueOf(e.getMessage());
        if (message.startsWith("Duplicate field")) {
            return " without repeated names; remove one of them";
        }
        if (!jwks.stripLeading().startsWith("{")) {
            return "; save the document at the jwks_uri of the issuer, {\"keys\": [...]}";
        }
        if (isIncomplete(e)) {
            return ": it ends before all quotes and brackets are closed";
        }
        if (!(e instanceof JsonProcessingException json) || json.getLocation() == null) {
            return ": it is nested too deeply, or a value is too long";
        }
        int offset =
                (int) Math.max(0, Math.min(jwks.length(), json.getLocation().getCharOffset()));
        String near = jwks.substring(Math.max(0, offset - 1), Math.min(jwks.length(), offset + 1));
        return ": syntax error near column " + json.getLocation().getColumnNr() + "; "
                + Lookalikes.in(near.strip())
                        .map(found -> "it " + found)
                        .orElse("check the commas, double quotes and brackets, and remove comments");
    }
}
