package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.HOUR;
import static io.nexusd.config.schema.Units.MANY;
import static io.nexusd.config.schema.ValueTypes.file;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.oneOf;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.config.schema.Values;
import io.nexusd.model.IssuerSettings;
import io.nexusd.model.Settings.AdminAuth;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.Settings.TokensInClear;
import io.nexusd.model.TlsEngine;
import io.nexusd.model.TlsVersion;
import io.nexusd.security.JwtRules;
import io.nexusd.security.KeyProvider;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The configuration keys of TLS, authentication and access rules. */
public final class SecurityKeys {
    private static final int HANDSHAKE_MS = 10_000;
    private static final String NONE = "none";

    static final Key<Integer> MESH_HANDSHAKE_TIMEOUT_MS = handshakeTimeout("mesh");
    public static final Key<TlsMode> MESH_TLS_MODE = mode(
            "mesh",
            "config, launch, mesh.link",
            "TLS between nodes: optional accepts connections with and without it and dials with TLS first; required refuses others.");
    public static final Key<List<String>> MESH_TLS_PEERS = Key.of(
                    "mesh.tls.peers",
                    ValueTypes.certificateNames(),
                    "config, mesh.link",
                    "Names that the certificates of nodes must have; * stands for one path segment or one DNS label.")
            .defaultIs("any certificate of tls.ca")
            .explained("Examples: *.mesh.example, spiffe://example/node/*.");

    public static final Key<List<String>> MESH_TLS_SIDECARS = Key.of(
                    "mesh.tls.sidecars",
                    ValueTypes.certificateNames(),
                    "config, mesh.link",
                    "Further names that may join the mesh, as sidecars with only the rights that the access rules give to their name.")
            .defaultIs("none")
            .explained(
                    "Example: spiffe://example/ns/*/sa/*. A name that mesh.tls.peers has without a * remains that of a node.");

    static final Key<Integer> APP_MAX_CONNECTIONS = Key.of(
                    "app.max-connections",
                    integer(1, MANY),
                    "launch",
                    "Maximum number of connections of applications on other hosts, and as many again of this host.")
            .defaultsTo(10_000)
            .in("connections");
    static final Key<Integer> APP_MAX_CONNECTIONS_PER_ADDRESS = Key.of(
                    "app.max-connections-per-address",
                    integer(1, MANY),
                    "launch",
                    "Maximum number of connections of applications on one other host.")
            .defaultsTo(1000)
            .in("connections");
    static final Key<Integer> APP_HANDSHAKE_TIMEOUT_MS = handshakeTimeout("app");
    public static final Key<String> APP_SOCKET = Key.of(
                    "app.socket",
                    file("a path"),
                    "config, frontend.grpc",
                    "Unix socket for applications on this host, besides the port. They are identified by their user.")
            .defaultIs(NONE)
            .explained("The caller is unix: followed by the name of the user.");
    static final Key<String> APP_SOCKET_MODE = Key.of(
                    "app.socket-mode", ValueTypes.permissions(), "frontend.grpc", "Permissions of that socket.")
            .defaultsTo("0660");
    public static final Key<TlsMode> APP_TLS_MODE = mode(
            "app",
            "config",
            "TLS for applications: optional accepts connections with and without it on the same port; required refuses others.");
    public static final Key<String> APP_TLS_CLIENT_CA = path(
            "app.tls.client-ca",
            "Certificate authorities of applications, in PEM. If set, clients are asked for a certificate, which identifies them.");
    public static final Key<String> APP_TLS_CERT = path(
            "app.tls.cert", "Certificate of the listener for applications, if it is not that of the node, in PEM.");
    public static final Key<String> APP_TLS_KEY = path("app.tls.key", "Private key of that certificate, in PEM.");

    public static final Key<AdminAuth> ADMIN_AUTH = Key.of(
                    "admin.auth",
                    oneOf(AdminAuth.class, ValueTypes::lowerCase),
                    "config",
                    "Paths of the admin port for which access rules require the right admin: views, or all including metrics. Probes are always open.")
            .defaultsTo("views");
    public static final Key<TlsMode> ADMIN_TLS_MODE = mode(
            "admin",
            "config",
            "TLS for the admin port: optional or required, as for applications. Probes stay available without it.");

    public static final Key<String> TLS_CERT = path(
                    "tls.cert", "Certificate of this node, in PEM, for all listeners and for links to other nodes.")
            .explained("The certificates of intermediate authorities follow it.");
    public static final Key<String> TLS_KEY =
            path("tls.key", "Private key of that certificate, in PEM.").explained("It must not have a password.");
    public static final Key<String> TLS_CA = path(
            "tls.ca",
            "Certificate authorities of nodes, in PEM. During a change, it contains the old and the new one.");
    public static final Key<String> TLS_DENIED =
            path("tls.denied", "SHA-256 fingerprints of certificates that are refused, one in each line.");
    static final Key<TlsVersion> TLS_MIN_VERSION = Key.of(
                    "tls.min-version",
                    oneOf(TlsVersion.class, TlsVersion::text),
                    "config",
                    "Lowest accepted version of TLS.")
            .defaultsTo("1.2");
    static final Key<TlsEngine> TLS_ENGINE = Key.of(
                    "tls.engine",
                    oneOf(TlsEngine.class, ValueTypes::lowerCase),
                    "config",
                    "Implementation of TLS: auto uses OpenSSL if its library loads, otherwise that of the JDK.")
            .defaultsTo("auto");

    public static final Key<Boolean> AUTH_REQUIRED = Key.of(
                    "auth.required",
                    ValueTypes.trueOrFalse(),
                    "config",
                    "Whether calls without a credential are refused. Otherwise their caller is anonymous.")
            .defaultsTo(false);
    public static final Key<String> AUTH_TOKENS = path(
                    "auth.tokens", "Static tokens: principals with the SHA-256 hashes of their tokens, in YAML.")
            .explained("The command nexusd token prints entries for it.");
    public static final Key<String> AUTH_PASSWORDS = path(
            "auth.passwords",
            "Users of MQTT clients with the hashes of their passwords, as mosquitto_passwd writes them.");
    static final Key<TokensInClear> AUTH_TOKENS_IN_CLEAR = Key.of(
                    "auth.tokens-in-clear",
                    oneOf(TokensInClear.class, ValueTypes::lowerCase),
                    "config",
                    "Connections without TLS on which tokens and passwords are accepted: those of this host, none or all.")
            .defaultsTo("loopback");
    public static final Key<String> JWT_KEYS = Key.of(
                    "auth.jwt.keys",
                    file("the path of a file, or a URL"),
                    "config",
                    "Public keys of JSON Web Tokens, as a JWKS file or its URL. Requires an issuer and an audience.")
            .defaultIs("discovered from the issuer")
            .explained("A URL must use https, except on the loopback interface.");
    public static final Key<String> JWT_CA = path(
            "auth.jwt.ca", "Certificate authorities of the identity provider, in PEM, in place of those of the JVM.");
    public static final Key<String> JWT_TOKEN_FILE = path(
            "auth.jwt.token-file",
            "Bearer token with which the keys are fetched, if the provider requires one, as Kubernetes does.");
    static final Key<Integer> JWT_REFRESH_MS = Key.of(
                    "auth.jwt.refresh-ms",
                    integer(1000, 24 * HOUR),
                    "config",
                    "Interval at which the keys are fetched. A token with an unknown key causes a fetch too.")
            .defaultsTo(60_000)
            .in("ms");
    public static final Key<String> JWT_ISSUER = claim(
            "auth.jwt.issuer",
            "Issuer that tokens must have (iss). Without auth.jwt.keys, its keys are found by OpenID Connect discovery.");
    static final Key<String> JWT_AUDIENCE = claim("auth.jwt.audience", "Audience that tokens must have.");
    static final Key<String> JWT_AUDIENCE_CLAIM = Key.of(
                    "auth.jwt.audience-claim",
                    ValueTypes.visible(128),
                    "config",
                    "Claim with the audience, such as client_id for the access tokens of Amazon Cognito.")
            .defaultsTo(JwtRules.AUD);
    public static final Key<String> JWT_PROXY = Key.of(
                    "auth.jwt.proxy",
                    ValueTypes.parsed("the URL of an HTTP proxy", SecurityKeys::proxy),
                    "config",
                    "Forward proxy through which the keys of auth.jwt.issuer are fetched, as http://HOST:PORT.")
            .defaultIs(NONE);
    public static final Key<List<IssuerSettings>> JWT_ISSUERS = Key.of(
                    "auth.jwt.issuers",
                    new IssuerListType(),
                    "config",
                    "Further issuers, each with its own keys, audiences and claims. Its name and a colon precede its principals and roles.")
            .defaultIs(NONE);
    static final Key<String> JWT_PRINCIPAL = Key.of(
                    "auth.jwt.principal", ValueTypes.visible(128), "config", "Claim with the name of the caller.")
            .defaultsTo("sub");
    static final Key<String> JWT_ROLES = claim("auth.jwt.roles", "Claim with the roles of the caller.");
    static final Key<Integer> JWT_LEEWAY_MS = Key.of(
                    "auth.jwt.leeway-ms",
                    integer(0, HOUR),
                    "config",
                    "Allowed difference of clocks for the times in tokens.")
            .defaultsTo(30_000)
            .in("ms");

    public static final Key<String> ACL_FILE = Key.of(
                    "acl.file",
                    file("the path of a file"),
                    "config, mesh.gossip",
                    "Access rules, in YAML. If set, everything that no rule allows is denied; otherwise everything is allowed.")
            .defaultIs(NONE);

    public static final Key<String> DISCOVERY_KEYS = path(
            "discovery.keys",
            "One or two keys for the signatures of beacons, each 32 bytes or more in base64. The first signs, both verify.");
    public static final Key<BeaconVerification> DISCOVERY_VERIFY = Key.of(
                    "discovery.verify",
                    oneOf(BeaconVerification.class, ValueTypes::lowerCase),
                    "config",
                    "Treatment of beacons without a valid signature: required ignores them, warn accepts and counts unsigned ones; auto means required if there are keys.")
            .defaultsTo("auto");

    /** The keys whose files decide who may do what. */
    public static final Set<String> ACCESS =
            Set.of(AUTH_TOKENS.path(), AUTH_PASSWORDS.path(), JWT_KEYS.path(), JWT_ISSUERS.path(), ACL_FILE.path());

    /** The keys whose values name files that are read with the configuration. */
    public static final List<Key<String>> FILES = List.of(
            APP_TLS_CLIENT_CA,
            APP_TLS_CERT,
            APP_TLS_KEY,
            TLS_CERT,
            TLS_KEY,
            TLS_CA,
            TLS_DENIED,
            AUTH_TOKENS,
            AUTH_PASSWORDS,
            JWT_KEYS,
            JWT_CA,
            JWT_TOKEN_FILE,
            ACL_FILE,
            DISCOVERY_KEYS);

    private SecurityKeys() {}

    /** Returns the paths of all files that valid values name. */
    public static List<String> paths(Values values) {
        Stream<String> ofKeys = FILES.stream()
                .flatMap(key ->
                        values.find(key).map(Values.Value::value).filter(value -> namesFile(key, value)).stream());
        return Stream.concat(ofKeys, pathsOfIssuers(values).stream()).distinct().toList();
    }

    /** Returns the paths of the files that {@link #JWT_ISSUERS} names. */
    public static List<String> pathsOfIssuers(Values values) {
        return values.find(JWT_ISSUERS).stream()
                .flatMap(issuers -> issuers.value().stream())
                .flatMap(issuer -> Stream.of(
                        KeyProvider.isUrl(issuer.keys()) ? "" : issuer.keys(), issuer.ca(), issuer.tokenFile()))
                .filter(path -> !path.isEmpty())
                .toList();
    }

    private static String proxy(String text) {
        if (!text.isEmpty()) {
            KeyProvider.problemWithProxy(text).ifPresent(problem -> {
                throw new IllegalArgumentException(problem);
            });
        }
        return text;
    }

    /** Whether the value of one of the {@link #FILES} is a path. */
    private static boolean namesFile(Key<String> key, String value) {
        return !value.isEmpty() && !(key.equals(JWT_KEYS) && KeyProvider.isUrl(value));
    }

    private static Key<Integer> handshakeTimeout(String section) {
        return Key.of(
                        section + ".handshake-timeout-ms",
                        integer(100, HOUR),
                        "launch",
                        "Time limit for the TLS handshake and HTTP preface of a new connection; connections.request-timeout-ms applies too.")
                .defaultsTo(HANDSHAKE_MS)
                .in("ms");
    }

    private static Key<TlsMode> mode(String section, String readers, String effect) {
        return Key.of(section + ".tls.mode", oneOf(TlsMode.class, ValueTypes::lowerCase), readers, effect)
                .defaultsTo("off");
    }

    private static Key<String> path(String name, String effect) {
        return Key.of(name, file("the path of a file"), "config", effect).defaultIs(NONE);
    }

    private static Key<String> claim(String name, String effect) {
        return Key.of(name, ValueTypes.optionalText(1024), "config", effect).defaultIs(NONE);
    }
}
