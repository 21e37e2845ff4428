package io.nexusd.config.security;

import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.model.IssuerSettings;
import io.nexusd.model.Settings;
import io.nexusd.security.JwtIssuers;
import io.nexusd.security.JwtRules;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.KeyProvider;
import io.nexusd.security.Pem;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Loads an issuer of the section {@code auth.jwt}: keys from a file, from a URL, or by discovery. Nothing is fetched here. */
final class JwtLoader {
    private final SecurityLoader loader;
    private final IssuerSettings settings;
    private final JwtRules rules;
    private final int refreshMs;

    private JwtLoader(SecurityLoader loader, IssuerSettings settings, Settings.Jwt section) {
        this.loader = loader;
        this.settings = settings;
        rules = new JwtRules(
                settings.name(),
                settings.issuer(),
                settings.audiences(),
                settings.audienceClaim(),
                settings.principal(),
                settings.roles(),
                section.leewayMs());
        refreshMs = section.refreshMs();
    }

    /** Returns the valid issuers; empty if no JSON Web Token is accepted. */
    static Optional<JwtIssuers> load(SecurityLoader loader, Settings.Jwt section) {
        if (section.issuers().stream().anyMatch(further -> further.issuer().equals(section.issuer()))) {
            loader.problem(SecurityKeys.JWT_ISSUER, "is in auth.jwt.issuers too; remove one of them");
        }
        List<JwtVerifier> verifiers = issuers(section).stream()
                .flatMap(issuer -> new JwtLoader(loader, issuer, section).verifier().stream())
                .toList();
        return verifiers.isEmpty() ? Optional.empty() : Optional.of(new JwtIssuers(verifiers));
    }

    /** The issuer without a name, whether it is set or not, and the further ones. */
    static List<IssuerSettings> issuers(Settings.Jwt jwt) {
        IssuerSettings first = new IssuerSettings(
                "",
                jwt.issuer(),
                List.of(jwt.audience()),
                jwt.audienceClaim(),
                jwt.principal(),
                jwt.roles(),
                jwt.keys(),
                jwt.ca(),
                jwt.tokenFile(),
                jwt.proxy());
        return Stream.concat(Stream.of(first), jwt.issuers().stream()).toList();
    }

    private Optional<JwtVerifier> verifier() {
        List<X509Certificate> authorities = authorities();
        String token = token();
        boolean isDiscovered = settings.keys().isEmpty();
        if (isDiscovered || KeyProvider.isUrl(settings.keys())) {
            Optional<URI> url = isDiscovered ? issuer() : keysUrl();
            if (url.isEmpty()) {
                warnOfUnusedKeys();
            }
            Optional<URI> proxy = Optional.of(settings.proxy())
                    .filter(text -> !text.isEmpty())
                    .map(URI::create);
            return url.map(found ->
                    JwtVerifier.of(new KeyProvider(found, isDiscovered, authorities, token, refreshMs, proxy), rules));
        }
        warnOfUnusedKeys();
        return text(SecurityKeys.JWT_KEYS, settings.keys()).flatMap(this::file);
    }

    private void warnOfUnusedKeys() {
        for (Map.Entry<Key<String>, String> entry : List.of(
                Map.entry(SecurityKeys.JWT_CA, settings.ca()),
                Map.entry(SecurityKeys.JWT_TOKEN_FILE, settings.tokenFile()),
                Map.entry(SecurityKeys.JWT_PROXY, settings.proxy()))) {
            if (!entry.getValue().isEmpty()) {
                warning(
                        entry.getKey(),
                        "is not used, because no keys are fetched; set " + keysKey() + " to a URL, or remove it");
            }
        }
    }

    /** For {@code auth.jwt.issuer}, one that cannot be asked is only a warning: before there was discovery, it was valid without keys. */
    private Optional<URI> issuer() {
        if (settings.issuer().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> problem = settings.audiences().contains("")
                ? Optional.of("needs auth.jwt.audience, which tokens have to match")
                : KeyProvider.problemWith(settings.issuer()).map(text -> text + ", or set " + keysKey());
        if (settings.name().isEmpty()) {
            problem.ifPresent(text -> warning(SecurityKeys.JWT_ISSUER, text + "; no JSON Web Token is accepted"));
        } else {
            problem.ifPresent(text -> problem(SecurityKeys.JWT_ISSUER, text));
        }
        return problem.isPresent() ? Optional.empty() : Optional.of(URI.create(settings.issuer()));
    }

    private Optional<URI> keysUrl() {
        requireClaims();
        Optional<String> problem = KeyProvider.problemWith(settings.keys());
        problem.ifPresent(text -> problem(SecurityKeys.JWT_KEYS, text));
        return problem.isPresent() ? Optional.empty() : Optional.of(URI.create(settings.keys()));
    }

    private Optional<JwtVerifier> file(String text) {
        requireClaims();
        JwtVerifier.Parsed parsed = JwtVerifier.parse(text, rules);
        if (parsed.isEmptied()) {
            warning(SecurityKeys.JWT_KEYS, "has no key, so no JSON Web Token is accepted; add the keys of the issuer");
            return Optional.of(JwtVerifier.withoutKeys(rules));
        }
        parsed.problems().forEach(problem -> problem(SecurityKeys.JWT_KEYS, problem));
        parsed.warnings().forEach(warning -> warning(SecurityKeys.JWT_KEYS, warning));
        return parsed.verifier();
    }

    private void requireClaims() {
        if (settings.issuer().isEmpty() || settings.audiences().contains("")) {
            problem(SecurityKeys.JWT_KEYS, "needs auth.jwt.issuer and auth.jwt.audience, which tokens have to match");
        }
    }

    private List<X509Certificate> authorities() {
        Optional<String> text = text(SecurityKeys.JWT_CA, settings.ca());
        try {
            return text.isEmpty() ? List.of() : Pem.certificates(text.get());
        } catch (CertificateException e) {
            problem(SecurityKeys.JWT_CA, e.getMessage());
            return List.of();
        }
    }

    private String token() {
        Optional<String> token =
                text(SecurityKeys.JWT_TOKEN_FILE, settings.tokenFile()).map(String::strip);
        if (token.isPresent() && !token.get().matches("[!-~]+")) {
            problem(SecurityKeys.JWT_TOKEN_FILE, "must contain one token, without blanks or special characters");
            return "";
        }
        return token.orElse("");
    }

    private String keysKey() {
        return settings.name().isEmpty() ? SecurityKeys.JWT_KEYS.path() : "its 'keys'";
    }

    private Optional<String> text(Key<String> key, String path) {
        return loader.text(path, rule -> problem(key, rule));
    }

    private void problem(Key<String> key, String rule) {
        report(loader::problem, key, rule);
    }

    private void warning(Key<String> key, String text) {
        report(loader::warning, key, text);
    }

    private void report(BiConsumer<Key<?>, String> to, Key<String> key, String text) {
        if (settings.name().isEmpty()) {
            to.accept(key, text);
        } else {
            String field = key.path().substring(key.path().lastIndexOf('.') + 1);
            to.accept(SecurityKeys.JWT_ISSUERS, "'" + field + "' of '" + settings.name() + "': " + text);
        }
    }
}
