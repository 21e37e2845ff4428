package io.nexusd.config.security;

import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.model.Settings;
import io.nexusd.security.JwtRules;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.KeyProvider;
import io.nexusd.security.Pem;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Loads the section {@code auth.jwt}: keys from a file, from a URL, or by discovery from the issuer. Nothing is fetched here. */
final class JwtLoader {
    private final SecurityLoader loader;
    private final Settings.Jwt settings;
    private final JwtRules rules;

    JwtLoader(SecurityLoader loader, Settings.Jwt settings) {
        this.loader = loader;
        this.settings = settings;
        rules = new JwtRules(
                settings.issuer(), settings.audience(), settings.principal(), settings.roles(), settings.leewayMs());
    }

    /** Returns the verifier; empty if no JSON Web Token is accepted, or after a problem. */
    Optional<JwtVerifier> load() {
        Optional<KeyProvider> provider = Optional.empty();
        Optional<JwtVerifier> fromFile = Optional.empty();
        List<X509Certificate> authorities = authorities();
        String token = token();
        if (settings.keys().isEmpty()) {
            provider = issuer().map(url -> new KeyProvider(url, true, authorities, token, settings.refreshMs()));
        } else if (KeyProvider.isUrl(settings.keys())) {
            provider = keysUrl().map(url -> new KeyProvider(url, false, authorities, token, settings.refreshMs()));
        } else {
            fromFile = loader.text(SecurityKeys.JWT_KEYS).flatMap(this::file);
        }
        for (Key<String> key : List.of(SecurityKeys.JWT_CA, SecurityKeys.JWT_TOKEN_FILE)) {
            if (provider.isEmpty() && loader.isSet(key)) {
                loader.warning(
                        key, "is not used, because no keys are fetched; set auth.jwt.keys to a URL, or remove it");
            }
        }
        return provider.isPresent() ? Optional.of(JwtVerifier.of(provider.get(), rules)) : fromFile;
    }

    /** An issuer that cannot be asked is only a warning: before there was discovery, it was valid without keys. */
    private Optional<URI> issuer() {
        if (settings.issuer().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> problem = settings.audience().isEmpty()
                ? Optional.of("needs auth.jwt.audience, which tokens have to match")
                : KeyProvider.problemWith(settings.issuer()).map(text -> text + ", or set auth.jwt.keys");
        problem.ifPresent(text -> loader.warning(SecurityKeys.JWT_ISSUER, text + "; no JSON Web Token is accepted"));
        return problem.isPresent() ? Optional.empty() : Optional.of(URI.create(settings.issuer()));
    }

    private Optional<URI> keysUrl() {
        requireClaims();
        Optional<String> problem = KeyProvider.problemWith(settings.keys());
        problem.ifPresent(text -> loader.problem(SecurityKeys.JWT_KEYS, text));
        return problem.isPresent() ? Optional.empty() : Optional.of(URI.create(settings.keys()));
    }

    private Optional<JwtVerifier> file(String text) {
        requireClaims();
        JwtVerifier.Parsed parsed = JwtVerifier.parse(text, rules);
        if (parsed.isEmptied()) {
            loader.warning(
                    SecurityKeys.JWT_KEYS, "has no key, so no JSON Web Token is accepted; add the keys of the issuer");
            return Optional.of(JwtVerifier.withoutKeys(rules));
        }
        parsed.problems().forEach(problem -> loader.problem(SecurityKeys.JWT_KEYS, problem));
        parsed.warnings().forEach(warning -> loader.warning(SecurityKeys.JWT_KEYS, warning));
        return parsed.verifier();
    }

    private void requireClaims() {
        if (settings.issuer().isEmpty() || settings.audience().isEmpty()) {
            loader.problem(
                    SecurityKeys.JWT_KEYS, "needs auth.jwt.issuer and auth.jwt.audience, which tokens have to match");
        }
    }

    private List<X509Certificate> authorities() {
        Optional<String> text = loader.text(SecurityKeys.JWT_CA);
        try {
            return text.isEmpty() ? List.of() : Pem.certificates(text.get());
        } catch (CertificateException e) {
            loader.problem(SecurityKeys.JWT_CA, e.getMessage());
            return List.of();
        }
    }

    private String token() {
        Optional<String> token = loader.text(SecurityKeys.JWT_TOKEN_FILE).map(String::strip);
        if (token.isPresent() && !token.get().matches("[!-~]+")) {
            loader.problem(SecurityKeys.JWT_TOKEN_FILE, "must contain one token, without blanks or special characters");
            return "";
        }
        return token.orElse("");
    }
}
