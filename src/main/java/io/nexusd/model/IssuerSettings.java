package io.nexusd.model;

import java.util.List;

/**
 * An issuer of JSON Web Tokens. The components mean what those of {@link Settings.Jwt} do.
 *
 * @param name precedes its principals and roles; empty for the issuer of {@code auth.jwt.issuer}
 */
public record IssuerSettings(
        String name,
        String issuer,
        List<String> audiences,
        String audienceClaim,
        String principal,
        String roles,
        String keys,
        String ca,
        String tokenFile,
        String proxy) {
    public IssuerSettings {
        audiences = List.copyOf(audiences);
    }
}
