package io.nexusd.security;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The claims of a token with a valid signature, judged by the rules of the node. */
final class JwtClaims {
    /** The last second of the year 9999. A later time is in milliseconds by mistake, or is meant to overflow. */
    private static final double MAX_TIME_S = 253_402_300_799d;

    private final Map<String, Object> claims;
    private final JwtRules rules;

    JwtClaims(Map<String, Object> claims, JwtRules rules) {
        this.claims = claims;
        this.rules = rules;
    }

    JwtVerifier.Verified verify(String credential, long nowMs) throws InvalidTokenException {
        if (!rules.issuer().equals(claims.get("iss"))) {
            throw new InvalidTokenException("the token is from an issuer ('iss') that is not accepted here");
        }
        Object audience = claims.get("aud");
        if (!rules.audience().equals(audience)
                && !(audience instanceof List<?> audiences && audiences.contains(rules.audience()))) {
            throw new InvalidTokenException("the token is for another audience ('aud')");
        }
        long expiresAtMs = expiresAtMs(nowMs);
        notInFuture("nbf", "the token is not valid before ", nowMs);
        notInFuture("iat", "the clocks differ: the token was issued at ", nowMs);
        return new JwtVerifier.Verified(principal(), roles(), credential, expiresAtMs);
    }

    /** Returns the time from which the token is refused, which is its expiry and the leeway. */
    private long expiresAtMs(long nowMs) throws InvalidTokenException {
        if (claims.get("exp") == null) {
            throw new InvalidTokenException("the token has no expiry ('exp')");
        }
        long expiryMs = timeMs("exp");
        if (nowMs >= expiryMs + rules.leewayMs()) {
            throw new InvalidTokenException("the token has expired at " + Instant.ofEpochMilli(expiryMs));
        }
        return expiryMs + rules.leewayMs();
    }

    private void notInFuture(String claim, String refusal, long nowMs) throws InvalidTokenException {
        if (claims.get(claim) != null && timeMs(claim) > nowMs + rules.leewayMs()) {
            throw new InvalidTokenException(refusal + Instant.ofEpochMilli(timeMs(claim)));
        }
    }

    private long timeMs(String claim) throws InvalidTokenException {
        if (claims.get(claim) instanceof Double seconds && seconds >= 0 && seconds <= MAX_TIME_S) {
            return (long) (seconds * 1000);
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
