package io.nexusd.config.security;

import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.Evaluation;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.keys.SettingsFactory;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.Layers;
import io.nexusd.config.source.NamedFile;
import io.nexusd.config.source.Snapshot;
import io.nexusd.model.IssuerSettings;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.Settings.TokensInClear;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.CertificateChains;
import io.nexusd.security.JwtIssuers;
import io.nexusd.security.JwtRules;
import io.nexusd.security.JwtVerifier;
import io.nexusd.security.PasswordFile;
import io.nexusd.security.Pem;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.TlsSettings;
import io.nexusd.security.TokenFile;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a rejected reload takes away. It grants nothing, but an error in one place must not keep a stolen token, key or certificate in
 * force. Each list has the content of the file in force and of the one that is newly named; a file that says nothing is left out.
 *
 * @param paths the files that were in force when these were read
 * @param wanted the settings in force, with the valid values that the rejected configuration sets
 * @param hasSocket whether callers can authenticate at a unix socket
 */
public record Revocations(
        List<String> paths,
        Settings wanted,
        boolean hasSocket,
        List<TokenFile.Parsed> tokens,
        List<PasswordFile.Parsed> passwords,
        Map<String, List<JwtVerifier.Parsed>> keysByIssuerName,
        List<AccessRules> rules,
        List<List<X509Certificate>> nodeAuthorities,
        List<List<X509Certificate>> clientAuthorities,
        Set<String> denied,
        List<String> beaconKeys) {

    /**
     * Parses the files, which takes a while for large ones.
     *
     * @param isLasting whether the files have been like this for so long that a missing one is deleted, not being replaced
     */
    public static Revocations read(EffectiveConfig inForce, Snapshot snapshot, boolean isLasting) {
        Values changed = Evaluation.validValues(inForce.sources(), snapshot);
        Texts texts = new Texts(inForce, changed, snapshot, isLasting);
        // A default does not count: every key has it after a syntax error.
        Settings wanted = SettingsFactory.from(key -> changed.find(key)
                .filter(value -> !value.source().equals(Layers.DEFAULT))
                .<Object>map(Value::value)
                .orElseGet(() -> inForce.value(key).value()));

        return new Revocations(
                inForce.namedPaths(),
                wanted,
                !inForce.value(SecurityKeys.APP_SOCKET).text().isEmpty(),
                texts.of(SecurityKeys.AUTH_TOKENS)
                        .map(text -> TokenFile.parse(text, ""))
                        .toList(),
                texts.of(SecurityKeys.AUTH_PASSWORDS)
                        .map(text -> PasswordFile.parse(text, ""))
                        .toList(),
                keySets(texts, wanted),
                texts.paths(SecurityKeys.ACL_FILE)
                        .flatMap(path -> texts
                                .readable(path)
                                .flatMap(text -> AccessRules.parse(
                                                text,
                                                String.valueOf(Path.of(path).getFileName()))
                                        .rules())
                                .stream())
                        .toList(),
                texts.of(SecurityKeys.TLS_CA)
                        .flatMap(text -> certificates(text).stream())
                        .toList(),
                texts.of(SecurityKeys.APP_TLS_CLIENT_CA)
                        .flatMap(text ->
                                text.isBlank() ? Stream.of(List.<X509Certificate>of()) : certificates(text).stream())
                        .toList(),
                texts.of(SecurityKeys.TLS_DENIED)
                        .flatMap(text -> DeniedCertificates.parse(text).fingerprints().stream())
                        .collect(Collectors.toSet()),
                texts.of(SecurityKeys.DISCOVERY_KEYS).toList());
    }

    private static Map<String, List<JwtVerifier.Parsed>> keySets(Texts texts, Settings wanted) {
        Map<String, List<JwtVerifier.Parsed>> sets = new HashMap<>();
        for (JwtVerifier verifier : texts.inForce()
                .security()
                .access()
                .credentials()
                .jwt()
                .map(JwtIssuers::verifiers)
                .orElse(List.of())) {
            String name = verifier.rules().name();
            String path = issuer(texts.inForce().settings(), name).orElseThrow().keys();
            sets.put(
                    name,
                    texts.of(path, issuer(wanted, name).map(IssuerSettings::keys))
                            .map(text -> JwtVerifier.parse(text, verifier.rules()))
                            .toList());
        }
        return sets;
    }

    private static Optional<IssuerSettings> issuer(Settings settings, String name) {
        return JwtLoader.issuers(settings.auth().jwt()).stream()
                .filter(issuer -> issuer.name().equals(name))
                .findFirst();
    }

    /** Returns the settings without what is taken away; equal ones if that is nothing. */
    public SecuritySettings applyTo(SecuritySettings before) {
        TlsSettings tls = limited(before.tls());
        return new SecuritySettings(
                tls,
                limited(before.access(), tls),
                limited(before.beacons().limitedTo(wanted.discovery().verify()), beaconKeys, BeaconKeys::limitedTo));
    }

    private TlsSettings limited(TlsSettings before) {
        Set<String> allDenied = new HashSet<>(before.denied());
        allDenied.addAll(denied);
        Set<List<String>> peerLimits = new HashSet<>(before.peerLimits());
        List<String> peers = TlsLoader.admitted(wanted.mesh().tls());
        if (!peers.isEmpty() && !peers.equals(before.peers())) {
            peerLimits.add(peers);
        }
        return new TlsSettings(
                stricter(before.mesh(), wanted.mesh().tls().mode()),
                stricter(before.app(), wanted.app().tls().mode()),
                stricter(before.admin(), wanted.admin().tls().mode()),
                before.node(),
                before.listener(),
                limited(before.nodeAuthorities(), nodeAuthorities, Revocations::kept),
                limited(before.clientAuthorities(), clientAuthorities, Revocations::kept),
                allDenied,
                before.peers(),
                peerLimits,
                before.sidecars(),
                Collections.max(List.of(before.minVersion(), wanted.tls().minVersion())),
                before.engine());
    }

    private Access limited(Access before, TlsSettings tls) {
        Access.Credentials accepted = before.credentials();
        // Otherwise nobody could call: the credentials of the rejected reload are not granted.
        boolean canAuthenticate = accepted.tokens().isPresent()
                || accepted.passwords().isPresent()
                || accepted.jwt().isPresent()
                || hasSocket
                || (!tls.clientAuthorities().isEmpty() && (tls.app() != TlsMode.OFF || tls.admin() != TlsMode.OFF));
        Access.Credentials remaining = new Access.Credentials(
                accepted.isRequired() || (wanted.auth().required() && canAuthenticate),
                accepted.tokens().map(known -> limited(known, tokens, TokenFile::limitedTo)),
                accepted.jwt().map(issuers -> issuers.map(this::limited)),
                stricter(accepted.tokensInClear(), wanted.auth().tokensInClear()),
                tls.denied(),
                accepted.passwords().map(known -> limited(known, passwords, PasswordFile::limitedTo)));
        Optional<AccessRules> changed = rules.stream().reduce(AccessRules::limitedTo);
        return before.with(
                        remaining,
                        Stream.concat(before.accessRules().stream(), changed.stream())
                                .reduce(AccessRules::limitedTo))
                .limitedTo(wanted.admin().auth(), wanted.admin().remote());
    }

    private JwtVerifier limited(JwtVerifier before) {
        JwtRules claims = before.rules();
        boolean isStillWanted = issuer(wanted, claims.name())
                .filter(issuer -> issuer.issuer().equals(claims.issuer())
                        && issuer.audiences().containsAll(claims.audiences())
                        && issuer.audienceClaim().equals(claims.audienceClaim()))
                .isPresent();
        return isStillWanted
                ? limited(before, keysByIssuerName.getOrDefault(claims.name(), List.of()), JwtVerifier::limitedTo)
                : JwtVerifier.withoutKeys(before.rules());
    }

    private static <T, F> T limited(T before, List<F> files, BiFunction<T, F, T> limit) {
        T remaining = before;
        for (F file : files) {
            remaining = limit.apply(remaining, file);
        }
        return remaining;
    }

    /** TLS is not turned on, because that needs certificates and admits new callers. */
    private static TlsMode stricter(TlsMode before, TlsMode wanted) {
        return before == TlsMode.OPTIONAL && wanted == TlsMode.REQUIRED ? wanted : before;
    }

    private static TokensInClear stricter(TokensInClear before, TokensInClear wanted) {
        return before == TokensInClear.ALWAYS || wanted == TokensInClear.NEVER ? wanted : before;
    }

    private static Optional<List<X509Certificate>> certificates(String text) {
        try {
            return Optional.of(Pem.certificates(text));
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }

    /** An authority whose certificate was renewed has the same key. */
    private static List<X509Certificate> kept(List<X509Certificate> before, List<X509Certificate> listed) {
        return before.stream()
                .filter(authority -> CertificateChains.hasKeyOf(listed, authority))
                .toList();
    }

    /** The files that a key names, in force and in the rejected configuration. */
    private record Texts(EffectiveConfig inForce, Values changed, Snapshot snapshot, boolean isLasting) {
        Stream<String> paths(Key<String> key) {
            return paths(inForce.value(key).text(), changed.find(key).map(Value::value));
        }

        private Stream<String> paths(String before, Optional<String> after) {
            return Stream.concat(Stream.of(before), after.stream()).distinct().filter(snapshot.named()::containsKey);
        }

        /** A deleted file in force counts as an empty one. A new path without a file is probably mistyped. */
        Stream<String> of(Key<String> key) {
            return of(inForce.value(key).text(), changed.find(key).map(Value::value));
        }

        Stream<String> of(String before, Optional<String> after) {
            return paths(before, after).flatMap(path -> {
                boolean isDeleted = isLasting
                        && path.equals(before)
                        && snapshot.named().get(path).problem().equals(NamedFile.MISSING);
                return isDeleted ? Stream.of("") : readable(path).stream();
            });
        }

        Optional<String> readable(String path) {
            return Optional.of(snapshot.named().get(path))
                    .filter(file -> file.problem().isEmpty())
                    .map(NamedFile::text);
        }
    }
}
