package io.nexusd.security;

import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The claims of a token with a valid signature, judged by the rules of the node. Nimbus verifies issuer and validity. */
final class JwtClaims {
    /** The last second of the year 9999. A later time is in milliseconds by mistake, or is meant to overflow. */
    private static final double MAX_TIME_S = 253_402_300_799d;

    private final Map<String, Object> claims;
    private final JwtRules rules;

    JwtClaims(Map<String, Object> claims, JwtRules rules) {
        this.claims = claims;
        this.rules = rules;
    }

    JwtVerifier.Verified verify(JwtKey signer, long nowMs) throws InvalidTokenException {
        if (claims.get("exp") == null) {
            throw new InvalidTokenException("the token has no expiry ('exp')");
        }
        // The leeway is added here, because Nimbus counts it in whole seconds. Its 'nbf' excludes the time itself.
        long expiresAtMs = timeMs("exp") + rules.leewayMs();
        JWTClaimsSet registered = new JWTClaimsSet.Builder()
                .claim("iss", claims.get("iss"))
                .expirationTime(new Date(expiresAtMs))
                .notBeforeTime(new Date(timeMs("nbf") - rules.leewayMs() - 1))
                .build();
        try {
            verifierAt(nowMs).verify(registered, null);
        } catch (BadJWTException e) {
            throw new InvalidTokenException(reason(e));
        }
        if (timeMs("iat") > nowMs + rules.leewayMs()) {
            throw new InvalidTokenException(
                    "the clocks differ: the token was issued at " + Instant.ofEpochMilli(timeMs("iat")));
        }
        String credential = signer.credentials().get(audience());
        return new JwtVerifier.Verified(
                rules.prefix() + principal(),
                roles().stream().map(rules.prefix()::concat).collect(Collectors.toSet()),
                credential,
                expiresAtMs);
    }

    /** Returns the accepted audience that the token is for. */
    private String audience() throws InvalidTokenException {
        String claim = rules.audienceClaim();
        Object stated = find(claims, claim);
        if (stated == null) {
            throw new InvalidTokenException("the token names no audience ('" + claim
                    + "'); if its issuer uses another claim, such as client_id, set audience-claim in auth.jwt");
        }
        List<?> all = stated instanceof List<?> list ? list : List.of(stated);
        return rules.audiences().stream()
                .filter(audience -> all.contains(audience) && all.stream().allMatch(String.class::isInstance))
                .findFirst()
                .orElseThrow(() -> new InvalidTokenException("the token is for another audience ('" + claim + "')"));
    }

    private DefaultJWTClaimsVerifier<SecurityContext> verifierAt(long nowMs) {
        JWTClaimsSet issuer = new JWTClaimsSet.Builder().issuer(rules.issuer()).build();
        DefaultJWTClaimsVerifier<SecurityContext> verifier = new DefaultJWTClaimsVerifier<>(issuer, Set.of()) {
            @Override
            protected Date currentTime() {
                return new Date(nowMs);
            }
        };
        verifier.setMaxClockSkew(0);
        return verifier;
    }

    /** A foreign issuer explains all other differences, so it is named first. */
    private String reason(BadJWTException refusal) throws InvalidTokenException {
        if (!rules.issuer().equals(claims.get("iss"))) {
            return JwtIssuers.FOREIGN;
        }
        if (refusal instanceof ExpiredJWTException) {
            return "the token has expired at " + Instant.ofEpochMilli(timeMs("exp"));
        }
        return "the token is not valid before " + Instant.ofEpochMilli(timeMs("nbf"));
    }

    /** Returns 0 for an absent claim. Nimbus would accept any number, and overflow. */
    private long timeMs(String claim) throws InvalidTokenException {
        if (claims.get(claim) == null) {
            return 0;
        }
        if (claims.get(claim) instanceof Number time && time.doubleValue() >= 0 && time.doubleValue() <= MAX_TIME_S) {
            return (long) (time.doubleValue() * 1000);
        }
        throw new InvalidTokenException("the '" + claim + "' of the token is not a time in seconds since 1970");
    }

    private String principal() throws InvalidTokenException {
        String claim = rules.principalClaim();
        if (!(find(claims, claim) instanceof String principal)) {
            throw new InvalidTokenException("the token names no principal in '" + claim + "'");
        }
        String violation = PrincipalNames.violation(principal).orElse("");
        if (!violation.isEmpty()) {
            throw new InvalidTokenException("the principal of the token ('" + claim + "') " + violation);
        }
        return principal;
    }

    private Set<String> roles() throws InvalidTokenException {
        Object value = rules.rolesClaim().isEmpty() ? null : find(claims, rules.rolesClaim());
        if (value == null) {
            // Entra ID leaves out more than 200 groups. Without them, no rule that denies a group would apply.
            boolean isElsewhere =
                    claims.get("_claim_names") instanceof Map<?, ?> names && names.containsKey(rules.rolesClaim());
            if (isElsewhere || (rules.rolesClaim().equals("groups") && claims.containsKey("hasgroups"))) {
                throw new InvalidTokenException("the issuer has left the roles ('" + rules.rolesClaim()
                        + "') out of the token; let it include only the groups of this application");
            }
            return Set.of();
        }
        if (value instanceof String text) {
            // A list of scopes, or the only group of a user, whose name may have spaces.
            boolean isName = text.matches("\\S+( \\S+){1,9}") && PrincipalNames.isRole(text);
            value = Stream.concat(Stream.of(text.split(" ")), Stream.of(isName ? text : ""))
                    .filter(role -> !role.isEmpty())
                    .toList();
        }
        if (value instanceof List<?> roles
                && roles.stream().allMatch(role -> role instanceof String name && PrincipalNames.isRole(name))) {
            return roles.stream().map(String.class::cast).collect(Collectors.toUnmodifiableSet());
        }
        throw new InvalidTokenException(
                "the roles of the token ('" + rules.rolesClaim() + "') are not a list of names");
    }

    /** Returns the claim with a name, or else at a path of names separated by dots; null for none. The longest name is tried first. */
    private static Object find(Map<?, ?> object, String path) {
        Object value = object.get(path);
        for (int dot = path.lastIndexOf('.'); value == null && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                value = find(inner, path.substring(dot + 1));
            }
        }
        return value;
    }
}
