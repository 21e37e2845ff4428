package io.nexusd.config.security;

import io.nexusd.config.keys.JobKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.keys.SettingsFactory;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.NamedFile;
import io.nexusd.config.source.Problem;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.BeaconKeys;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.JwtIssuers;
import io.nexusd.security.PasswordFile;
import io.nexusd.security.Secrets;
import io.nexusd.security.SecuritySettings;
import io.nexusd.security.SidecarCertificates;
import io.nexusd.security.TlsSettings;
import io.nexusd.security.TokenFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Loads the files of certificates, keys, tokens and access rules, and checks them together with the keys that concern them. All problems are
 * collected.
 */
public final class SecurityLoader {
    /** The keys whose files contain secrets. */
    private static final List<Key<String>> SECRETS = List.of(
            SecurityKeys.TLS_KEY,
            SecurityKeys.APP_TLS_KEY,
            SecurityKeys.AUTH_TOKENS,
            SecurityKeys.AUTH_PASSWORDS,
            SecurityKeys.DISCOVERY_KEYS);

    /** The result: settings, which count only if there is no problem. */
    public record Result(SecuritySettings settings, List<Problem> problems, List<Problem> warnings) {}

    private final Values values;
    private final Map<String, NamedFile> files;
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    private SecurityLoader(Values values, Map<String, NamedFile> files) {
        this.values = values;
        this.files = files;
    }

    /**
     * Loads the files.
     *
     * @param values valid values of all keys
     * @param files the files that they name
     * @param inForce what is in force until now
     */
    public static Result load(Values values, Map<String, NamedFile> files, SecuritySettings inForce) {
        SecurityLoader loader = new SecurityLoader(values, files);
        Settings settings = SettingsFactory.from(values);
        TlsSettings tls = new TlsLoader(loader, settings).load(inForce.tls());
        Access access = loader.access(settings, tls);
        if (SidecarCertificates.ownPrincipal(tls).isPresent()) {
            SidecarKeys.check(loader, settings, tls);
        }
        BeaconKeys beacons = loader.beacons(settings.discovery().verify());
        loader.warnOfReadableSecrets();
        loader.warnOfOpenMesh(settings, tls);
        loader.warnOfOpenMetrics(settings);
        return new Result(new SecuritySettings(tls, access, beacons), loader.problems, loader.warnings);
    }

    private Access access(Settings settings, TlsSettings tls) {
        Optional<TokenFile> tokens = text(SecurityKeys.AUTH_TOKENS).flatMap(text -> {
            TokenFile.Parsed parsed = TokenFile.parse(text, fileName(SecurityKeys.AUTH_TOKENS));
            parsed.problems().forEach(problem -> problem(SecurityKeys.AUTH_TOKENS, problem));
            parsed.warnings().forEach(warning -> warning(SecurityKeys.AUTH_TOKENS, warning));
            return parsed.tokens();
        });
        Optional<JwtIssuers> jwt = JwtLoader.load(this, settings.auth().jwt());
        Optional<AccessRules> rules = text(SecurityKeys.ACL_FILE).flatMap(text -> {
            AccessRules.Parsed parsed = AccessRules.parse(text, fileName(SecurityKeys.ACL_FILE));
            parsed.problems().forEach(problem -> problem(SecurityKeys.ACL_FILE, problem));
            parsed.warnings().forEach(warning -> warning(SecurityKeys.ACL_FILE, warning));
            if (parsed.rules().filter(all -> all.size() == 0).isPresent()) {
                warning(
                        SecurityKeys.ACL_FILE,
                        "has no rule, so everything is denied; add rules, or set the key to \"\"");
            }
            warnOfUnknownRoles(parsed.unlistedRoles(), tokens, settings);
            return parsed.rules();
        });
        if (settings.auth().required() && tokens.filter(TokenFile::isEmpty).isPresent()) {
            warning(SecurityKeys.AUTH_TOKENS, "has no token, so none is accepted; 'nexusd token new' makes one");
        }
        if (settings.auth().required() && !hasCredentials(settings, tls)) {
            problem(
                    SecurityKeys.AUTH_REQUIRED,
                    "leaves no way to authenticate; set auth.tokens, auth.passwords, auth.jwt.keys, app.socket, or"
                            + " app.tls.client-ca and app.tls.mode");
        }
        return Access.of(
                new Access.Credentials(
                        settings.auth().required(),
                        tokens,
                        jwt,
                        settings.auth().tokensInClear(),
                        tls.denied(),
                        passwords()),
                rules,
                settings.admin().auth(),
                settings.admin().remote());
    }

    /** Whether the settings give callers a way to authenticate. */
    public static boolean hasCredentials(Settings settings, TlsSettings tls) {
        Settings.Auth auth = settings.auth();
        boolean isTlsOn = tls.app() != TlsMode.OFF || tls.admin() != TlsMode.OFF;
        return Stream.of(
                                auth.tokens(),
                                auth.passwords(),
                                auth.jwt().keys(),
                                auth.jwt().issuer(),
                                settings.app().socket())
                        .anyMatch(value -> !value.isEmpty())
                || !auth.jwt().issuers().isEmpty()
                || (isTlsOn && !settings.app().tls().clientCa().isEmpty())
                || SidecarCertificates.ownPrincipal(tls).isPresent();
    }

    private Optional<PasswordFile> passwords() {
        return text(SecurityKeys.AUTH_PASSWORDS).map(text -> {
            PasswordFile.Parsed parsed = PasswordFile.parse(text, fileName(SecurityKeys.AUTH_PASSWORDS));
            parsed.problems().forEach(problem -> problem(SecurityKeys.AUTH_PASSWORDS, problem));
            if (parsed.problems().isEmpty() && parsed.users().isEmpty()) {
                warning(
                        SecurityKeys.AUTH_PASSWORDS,
                        "has no user, so no password is accepted; mosquitto_passwd adds one");
            }
            parsed.warnings().forEach(warning -> warning(SecurityKeys.AUTH_PASSWORDS, warning));
            return parsed.users();
        });
    }

    /** Warns of roles that nobody can have, which are probably misspelled. */
    private void warnOfUnknownRoles(Set<String> roles, Optional<TokenFile> tokens, Settings settings) {
        Set<String> granted = tokens.map(TokenFile::roles).orElse(Set.of());
        if (settings.auth().jwt().roles().isEmpty()) {
            roles.stream()
                    .filter(role -> !granted.contains(role))
                    .filter(role -> settings.auth().jwt().issuers().stream()
                            .noneMatch(issuer -> !issuer.roles().isEmpty() && role.startsWith(issuer.name() + ":")))
                    .forEach(
                            role -> warnings.add(
                                    entry(
                                            SecurityKeys.ACL_FILE,
                                            "has rules for role:" + role
                                                    + ", which nobody has; correct the name, list its members, or set auth.jwt.roles")));
        }
    }

    private BeaconKeys beacons(BeaconVerification verification) {
        Optional<String> text = text(SecurityKeys.DISCOVERY_KEYS);
        if (text.isEmpty()) {
            boolean needsKeys = verification == BeaconVerification.REQUIRED || verification == BeaconVerification.WARN;
            if (needsKeys && !isSet(SecurityKeys.DISCOVERY_KEYS)) {
                problem(SecurityKeys.DISCOVERY_VERIFY, "needs discovery.keys");
            }
            return BeaconKeys.NONE;
        }
        try {
            return BeaconKeys.parse(text.get(), verification);
        } catch (IllegalArgumentException e) {
            problem(SecurityKeys.DISCOVERY_KEYS, e.getMessage());
            return BeaconKeys.NONE;
        }
    }

    private void warnOfReadableSecrets() {
        for (Key<String> key : SECRETS) {
            NamedFile file = files.get(values.get(key));
            if (file != null && file.isReadableByOthers()) {
                warnings.add(entry(key, "can be read by every user of this host; chmod o-r"));
            }
        }
    }

    /** Warns if the applications are limited, but any program could connect as a node and see all their messages. */
    private void warnOfOpenMesh(Settings settings, TlsSettings tls) {
        boolean hasRules = isSet(SecurityKeys.ACL_FILE)
                || SidecarCertificates.ownPrincipal(tls).isPresent();
        if ((settings.auth().required() || hasRules) && tls.mesh() != TlsMode.REQUIRED) {
            warnings.add(entry(
                    SecurityKeys.MESH_TLS_MODE,
                    "lets every program that reaches the mesh port read and publish all messages, whatever auth.required"
                            + " and acl.file say; set it to required"));
        }
    }

    private void warnOfOpenMetrics(Settings settings) {
        boolean areTopicsProtected = settings.auth().required() || isSet(SecurityKeys.ACL_FILE);
        if (!areTopicsProtected || settings.admin().auth() != Settings.AdminAuth.VIEWS) {
            return;
        }
        String text =
                "lists the names of protected topics in /metrics, which needs no credential; set admin.auth to all";
        if (values.get(Keys.METRICS_TOPICS) > 0) {
            warning(Keys.METRICS_TOPICS, text);
        }
        if (!values.get(JobKeys.GROUPS).isEmpty()) {
            warning(JobKeys.GROUPS, text);
        }
    }

    /** Returns the text of the file that a key names; empty if it names none or the file cannot be read, which is a problem. */
    Optional<String> text(Key<String> key) {
        return text(values.get(key), rule -> problem(key, rule));
    }

    Optional<String> text(String path, Consumer<String> onProblem) {
        if (path.isEmpty()) {
            return Optional.empty();
        }
        NamedFile file = files.get(path);
        if (file == null || !file.problem().isEmpty()) {
            onProblem.accept(file == null ? "was not read yet; reload the configuration" : file.problem());
            return Optional.empty();
        }
        return Optional.of(file.text());
    }

    boolean isSet(Key<String> key) {
        return !values.get(key).isEmpty();
    }

    void problem(Key<?> key, String rule) {
        problems.add(entry(key, rule));
    }

    void warning(Key<?> key, String text) {
        warnings.add(entry(key, text));
    }

    private Problem entry(Key<?> key, String rule) {
        Value<?> value = values.find(key).orElseThrow();
        String shown = rule.equals(NamedFile.MISSING) ? Secrets.hiddenValue(value.text()) : value.text();
        return new Problem(
                key.path(),
                shown,
                value.source(),
                shown.equals(value.text()) ? rule : CredentialFiles.CONTENT_FOR_PATH);
    }

    private String fileName(Key<String> key) {
        return String.valueOf(Path.of(values.get(key)).getFileName());
    }
}
