package io.nexusd.security;

import java.util.List;

/**
 * The rules for the claims of the JSON Web Tokens of one issuer.
 *
 * @param name precedes its principals and roles; empty for the issuer of {@code auth.jwt.issuer}
 * @param issuer the only accepted {@code iss}
 * @param audiences the texts of which the audience claim must be or contain one
 * @param principalClaim the claim with the name of the principal
 * @param rolesClaim the claim with the names of roles; empty if tokens grant none
 * @param leewayMs the tolerated difference between the clocks of the issuer and of this node
 */
public record JwtRules(
        String name,
        String issuer,
        List<String> audiences,
        String audienceClaim,
        String principalClaim,
        String rolesClaim,
        long leewayMs) {
    public static final String AUD = "aud";

    public JwtRules {
        audiences = List.copyOf(audiences);
    }

    /** The rules of an issuer without a name, with one audience in the standard claim. */
    public JwtRules(String issuer, String audience, String principalClaim, String rolesClaim, long leewayMs) {
        this("", issuer, List.of(audience), AUD, principalClaim, rolesClaim, leewayMs);
    }

    /** The beginning of its principals and roles. */
    public String prefix() {
        return name.isEmpty() ? "" : name + ":";
    }

    /** The rules as a part of the credential of a token for an audience. Stored sessions have credentials, so defaults add nothing. */
    String identity(String audience) {
        String standard = String.join("\n", issuer, audience, principalClaim, rolesClaim);
        return name.isEmpty() && audienceClaim.equals(AUD)
                ? standard
                : String.join("\n", standard, name, audienceClaim);
    }
}
