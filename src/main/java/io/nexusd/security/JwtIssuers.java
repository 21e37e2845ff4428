package io.nexusd.security;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The issuers whose JSON Web Tokens are accepted. The {@code iss} of a token selects the one whose keys and rules apply. Each principal and
 * role belongs to one issuer: that whose name precedes it, or else the one without a name.
 *
 * @param verifiers one for each issuer, at least one
 */
public record JwtIssuers(List<JwtVerifier> verifiers) {
    static final String FOREIGN = "the token is from an issuer ('iss') that is not accepted here";

    public JwtIssuers {
        verifiers = List.copyOf(verifiers);
    }

    /** Returns these issuers with each verifier replaced. */
    public JwtIssuers map(UnaryOperator<JwtVerifier> change) {
        return new JwtIssuers(verifiers.stream().map(change).toList());
    }

    /** Verifies a token at a time in milliseconds since the epoch. */
    public JwtVerifier.Result verify(String token, long nowMs) {
        Optional<JwtVerifier> issuer = issuerOf(token);
        JwtVerifier.Result result =
                issuer.map(verifier -> verifier.verify(token, nowMs)).orElse(new JwtVerifier.Refused(FOREIGN));
        if (!(result instanceof JwtVerifier.Verified verified)) {
            return result;
        }
        return Stream.concat(Stream.of(verified.principal()), verified.roles().stream())
                .filter(name -> !ownerOf(name).equals(issuer))
                .findFirst()
                .<JwtVerifier.Result>map(name -> new JwtVerifier.Refused("the token states '" + name
                        + "', which begins with the name of another issuer (auth.jwt.issuers)"))
                .orElse(result);
    }

    /** The verifier for a token. A malformed one goes to the first, which says what is wrong. */
    Optional<JwtVerifier> issuerOf(String token) {
        Optional<String> stated = verifiers.size() == 1 ? Optional.empty() : JwtVerifier.statedIssuer(token);
        return verifiers.stream()
                .filter(verifier ->
                        stated.isEmpty() || stated.get().equals(verifier.rules().issuer()))
                .findFirst();
    }

    /** The verifier of the issuer that may state a principal or a role. */
    Optional<JwtVerifier> ownerOf(String name) {
        return verifiers.stream()
                .filter(verifier -> name.startsWith(verifier.rules().prefix()))
                .max(Comparator.comparingInt(verifier -> verifier.rules().name().length()));
    }

    boolean hasProvider() {
        for (JwtVerifier verifier : verifiers) {
            if (verifier.provider().isPresent()) {
                return true;
            }
        }
        return false;
    }
}
