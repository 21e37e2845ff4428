package io.nexusd.security;

import io.nexusd.security.Access.Authenticated;
import io.nexusd.security.Access.Credentials;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/**
 * The establishment of callers from their credentials. The strongest credential counts, and an invalid one is refused even if a weaker one
 * would do: a token, then the certificate or the unix user of the connection. Immutable.
 */
record Authentication(Credentials accepted, boolean hasRules) {
    static final Refusal KEYS_MISSING =
            new Refusal(Refusal.Kind.UNAVAILABLE, JwtVerifier.NO_KEYS, "", "", Decision.NO_RULE);

    private static final String BEARER = "bearer ";
    private static final String DENIED = "the certificate of this connection is denied";
    private static final String ON_THIS_NODE = "the token is not known here";

    /**
     * Establishes the caller of a call.
     *
     * @param connection the caller as the connection identifies it
     * @param encrypted whether the connection uses TLS
     * @param authorization the header of that name, null for none
     */
    Authenticated authenticate(Caller connection, boolean encrypted, String authorization, long nowMs) {
        if (connection.principal().isEmpty()) {
            return refused("the certificate has no name or several URIs, so it identifies nobody");
        }
        if (connection.proof() == Caller.Proof.CERTIFICATE) {
            if (connection.principal().equals(Caller.ANONYMOUS)) {
                return refused(
                        "the certificate has the name 'anonymous', which stands for callers without a credential");
            }
            Optional<String> problem = problemWith(connection, nowMs);
            if (problem.isPresent()) {
                return Authenticated.refused(refusal(connection, problem.get()));
            }
        }
        if (authorization == null || isOpenToAll() && connection.proof() != Caller.Proof.CERTIFICATE) {
            return Authenticated.as(connection);
        }
        if (!authorization.toLowerCase(Locale.ROOT).startsWith(BEARER)) {
            return refused("authorization must be 'Bearer TOKEN'");
        }
        if (!encrypted && !isAllowedInClear(connection)) {
            return refused("tokens are accepted over TLS only (auth.tokens-in-clear); the one that was sent should be"
                    + " replaced");
        }
        return authenticate(connection, authorization.substring(BEARER.length()).strip(), nowMs);
    }

    private static Authenticated refused(String text) {
        return Authenticated.refused(Refusal.unauthenticated(text));
    }

    /** Whether the identity of the caller does not matter. Then a token is ignored: it may be intended for a proxy. */
    boolean isOpenToAll() {
        return accepted.tokens().isEmpty()
                && accepted.jwt().isEmpty()
                && accepted.passwords().isEmpty()
                && !accepted.isRequired()
                && !hasRules;
    }

    /** Returns the refusal of a caller whose credential is no longer accepted. */
    static Refusal refusal(Caller caller, String problem) {
        return caller.proof() == Caller.Proof.CERTIFICATE && !problem.equals(DENIED)
                ? new Refusal(Refusal.Kind.DISCONNECTED, problem + "; connect again", "", "", Decision.NO_RULE)
                : Refusal.unauthenticated(problem);
    }

    boolean isAllowedInClear(Caller connection) {
        return switch (accepted.tokensInClear()) {
            case ALWAYS -> true;
            case LOOPBACK -> connection.local();
            case NEVER -> connection.proof() == Caller.Proof.UNIX;
        };
    }

    private Authenticated authenticate(Caller connection, String token, long nowMs) {
        Optional<TokenFile.StaticToken> known = accepted.tokens().flatMap(file -> file.find(token));
        if (known.isPresent()) {
            TokenFile.StaticToken found = known.get();
            Caller caller = new Caller(
                    found.principal(),
                    Caller.Proof.TOKEN,
                    connection.address(),
                    connection.local(),
                    found.roles(),
                    found.credential(),
                    found.expiresAtMs());
            return expired(caller, nowMs).map(Authentication::refused).orElseGet(() -> Authenticated.as(caller));
        }
        if (accepted.jwt().isEmpty() || token.indexOf('.') < 0) {
            return refused(ON_THIS_NODE);
        }
        JwtVerifier.Result result = accepted.jwt().get().verify(token, nowMs);
        if (result instanceof JwtVerifier.Verified verified) {
            return Authenticated.as(new Caller(
                    verified.principal(),
                    Caller.Proof.JWT,
                    connection.address(),
                    connection.local(),
                    verified.roles(),
                    verified.credential(),
                    verified.expiresAtMs()));
        }
        String reason = ((JwtVerifier.Refused) result).reason();
        return accepted.jwt()
                        .get()
                        .issuerOf(token)
                        .filter(issuer -> issuer.cannotJudge(token))
                        .isPresent()
                ? Authenticated.refused(KEYS_MISSING)
                : refused(reason);
    }

    /** Returns the issuer that may have published the key for a header {@code authorization} since the last fetch. */
    Optional<String> issuerToAsk(String authorization) {
        if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return Optional.empty();
        }
        String token = authorization.substring(BEARER.length()).strip();
        return accepted.jwt()
                .flatMap(issuers -> issuers.issuerOf(token))
                .filter(verifier -> verifier.provider().isPresent() && verifier.lacksKeyOf(token))
                .map(verifier -> verifier.rules().issuer());
    }

    /** Whether an earlier caller has a token of a provider that has not answered this node yet. */
    boolean awaitsKeysOf(Caller caller) {
        return caller.proof() == Caller.Proof.JWT
                && issuerOf(caller).filter(JwtVerifier::awaitsKeys).isPresent();
    }

    private Optional<JwtVerifier> issuerOf(Caller caller) {
        return accepted.jwt().flatMap(issuers -> issuers.ownerOf(caller.principal()));
    }

    /** Whether the credential of an earlier call is still accepted, apart from its expiry. */
    boolean isKnown(Caller caller) {
        return switch (caller.proof()) {
            case NONE -> !accepted.isRequired();
            case TOKEN ->
                accepted.tokens()
                        .flatMap(file -> file.current(caller.credential()))
                        .filter(now -> now.principal().equals(caller.principal()))
                        .filter(now -> now.roles().equals(caller.roles()))
                        .isPresent();
            case JWT ->
                issuerOf(caller)
                        .filter(verifier -> verifier.trusts(caller.credential()))
                        .isPresent();
            case CERTIFICATE -> !accepted.deniedCertificates().contains(caller.fingerprint());
            case UNIX -> true;
            case PASSWORD ->
                accepted.passwords().filter(file -> file.accepts(caller)).isPresent();
        };
    }

    /** Returns the reason why the credential of an earlier call is no longer accepted; empty if it is. */
    Optional<String> problemWith(Caller caller, long nowMs) {
        if (isKnown(caller)) {
            return expired(caller, nowMs);
        }
        return Optional.of(
                switch (caller.proof()) {
                    case NONE -> Access.NO_CREDENTIAL;
                    case CERTIFICATE -> DENIED;
                    case PASSWORD -> "the password is no longer accepted here";
                    default -> "the token is no longer accepted here";
                });
    }

    /** Returns the end of the validity of a credential. The file of tokens may have another one than when the call began. */
    long expiresAtMs(Caller caller) {
        return accepted.tokens()
                .filter(file -> caller.proof() == Caller.Proof.TOKEN)
                .flatMap(file -> file.current(caller.credential()))
                .map(TokenFile.StaticToken::expiresAtMs)
                .orElse(caller.expiresAtMs());
    }

    private Optional<String> expired(Caller caller, long nowMs) {
        long endMs = expiresAtMs(caller);
        if (nowMs < endMs) {
            return Optional.empty();
        }
        return Optional.of(
                caller.proof() == Caller.Proof.CERTIFICATE
                        ? "the certificate of this connection has expired"
                        : "the token has expired at "
                                + Instant.ofEpochMilli(endMs).truncatedTo(ChronoUnit.SECONDS));
    }
}
