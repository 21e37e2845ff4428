package io.nexusd.config.security;

import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.Evaluation;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.source.NamedFile;
import io.nexusd.config.source.Snapshot;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.CertificateChains;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.Pem;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.TlsSettings;
import io.nexusd.security.TokenFile;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the files of a rejected reload take away. A rejected reload grants nothing, but an error in one place must not keep a stolen token,
 * key or certificate in force. The files are those that the configuration in force names; an absent value takes nothing away.
 *
 * @param paths the files that were in force when these were read
 */
public record Revocations(
        List<String> paths,
        Optional<TokenFile.Parsed> tokens,
        Optional<JwtVerifier.Parsed> keys,
        Optional<AccessRules> rules,
        Optional<List<X509Certificate>> nodeAuthorities,
        Optional<List<X509Certificate>> clientAuthorities,
        Set<String> denied) {

    /**
     * Parses the files, which takes a while for large ones.
     *
     * @param isLasting whether the files have been like this for so long that a missing one is deleted, not being replaced
     */
    public static Revocations read(EffectiveConfig inForce, Snapshot snapshot, boolean isLasting) {
        Function<Key<String>, Optional<NamedFile>> files = key ->
                Optional.ofNullable(snapshot.named().get(inForce.value(key).text()));
        Set<String> denied = new HashSet<>();
        // The first denied certificate comes with a new value of the key.
        Stream.concat(
                        files.apply(SecurityKeys.TLS_DENIED).stream(),
                        Evaluation.namedFiles(inForce.sources(), snapshot, List.of(SecurityKeys.TLS_DENIED)).stream()
                                .map(snapshot.named()::get))
                .filter(Objects::nonNull)
                .forEach(file ->
                        denied.addAll(DeniedCertificates.parse(file.text()).fingerprints()));
        return new Revocations(
                inForce.namedPaths(),
                files.apply(SecurityKeys.AUTH_TOKENS)
                        .flatMap(file -> credentials(file, isLasting))
                        .map(text -> TokenFile.parse(text, "")),
                files.apply(SecurityKeys.JWT_KEYS)
                        .flatMap(file -> credentials(file, isLasting))
                        .map(text -> JwtVerifier.parse(
                                text,
                                SecurityLoader.jwtRules(
                                        inForce.settings().auth().jwt()))),
                files.apply(SecurityKeys.ACL_FILE)
                        .filter(file -> file.problem().isEmpty())
                        .flatMap(file -> AccessRules.parse(
                                        file.text(),
                                        String.valueOf(Path.of(inForce.value(SecurityKeys.ACL_FILE)
                                                        .text())
                                                .getFileName()))
                                .rules()),
                files.apply(SecurityKeys.TLS_CA).flatMap(file -> certificates(file.text())),
                files.apply(SecurityKeys.APP_TLS_CLIENT_CA)
                        .flatMap(file -> credentials(file, isLasting))
                        .flatMap(text -> text.isBlank() ? Optional.of(List.of()) : certificates(text)),
                denied);
    }

    /** Returns the settings without what is taken away; equal ones if that is nothing. */
    public SecuritySettings applyTo(SecuritySettings before) {
        Set<String> allDenied = new HashSet<>(before.tls().denied());
        allDenied.addAll(denied);
        Access.Credentials accepted = before.access().credentials();
        Access access = before.access()
                .with(
                        new Access.Credentials(
                                accepted.isRequired(),
                                accepted.tokens()
                                        .map(known ->
                                                tokens.map(known::limitedTo).orElse(known)),
                                accepted.jwt()
                                        .map(known -> keys.map(known::limitedTo).orElse(known)),
                                accepted.tokensInClear(),
                                allDenied),
                        before.access()
                                .accessRules()
                                .map(known -> rules.map(known::limitedTo).orElse(known)));
        TlsSettings tls = before.tls()
                .withTrust(
                        kept(before.tls().nodeAuthorities(), nodeAuthorities),
                        kept(before.tls().clientAuthorities(), clientAuthorities),
                        allDenied);
        return new SecuritySettings(tls, access, before.beacons());
    }

    /** A deleted file of credentials counts as an empty one. */
    private static Optional<String> credentials(NamedFile file, boolean isLasting) {
        return file.problem().isEmpty() || (isLasting && file.problem().equals(NamedFile.MISSING))
                ? Optional.of(file.text())
                : Optional.empty();
    }

    private static Optional<List<X509Certificate>> certificates(String text) {
        try {
            return Optional.of(Pem.certificates(text));
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }

    /** An authority whose certificate was renewed has the same key. */
    private static List<X509Certificate> kept(List<X509Certificate> before, Optional<List<X509Certificate>> listed) {
        return before.stream()
                .filter(authority -> CertificateChains.hasKeyOf(listed.orElse(before), authority))
                .toList();
    }
}
