package io.nexusd.cli;

import io.nexusd.client.ClientBuilder;
import io.nexusd.client.NexusdClient;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.FilePermissions;
import io.nexusd.security.Identity;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options for TLS and credentials that all clients of a daemon have. A profile file provides the values that are not given. */
public final class SecurityOptions {
    private static final String TOKEN_FILE = "NEXUSD_TOKEN_FILE";

    @Option(names = "--tls", description = "Use TLS. The options --ca, --cert and --server-name imply it.")
    private boolean tls;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Certificate authorities of the daemon, in PEM. Default: those of the JVM.")
    private String ca;

    @Option(names = "--cert", paramLabel = "FILE", description = "Certificate that identifies the client, in PEM.")
    private String cert;

    @Option(names = "--key", paramLabel = "FILE", description = "Private key of that certificate, in PEM.")
    private String key;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            description = "Name in the certificate of the daemon, if it is not the host that is dialed.")
    private String serverName;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the token that identifies the client. Default: the environment variable "
                    + TOKEN_FILE + ".")
    private String tokenFile;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The token itself. Other users of this host can see it; use it for tests only.")
    private String token;

    @Option(
            names = "--socket",
            paramLabel = "PATH",
            description = "Unix socket of the daemon (app.socket), instead of host and port.")
    private String socket;

    /**
     * Reads the files.
     *
     * @param warnings receives a line for each warning
     * @throws CliException if a file cannot be used
     */
    public ClientOptions load(Map<String, String> environment, Consumer<String> warnings) {
        Profile profile = Profile.read(environment);
        String caFile = or(ca, profile.get("ca"));
        String certFile = or(cert, profile.get("cert"));
        String keyFile = or(key, profile.get("key"));
        String name = or(serverName, profile.get("server-name"));
        boolean usesTls =
                tls || caFile != null || certFile != null || name != null || "true".equals(profile.get("tls"));
        if ((certFile == null) != (keyFile == null)) {
            throw new CliException(CliException.USAGE, "--cert and --key are needed together");
        }
        if (token != null) {
            warnings.accept("nexusd: warning: other users of this host can see --token; use --token-file");
        }
        String fileOfToken =
                token != null ? null : or(tokenFile, or(environment.get(TOKEN_FILE), profile.get("token-file")));
        Optional<Identity> identity = certFile == null ? Optional.empty() : Optional.of(identity(certFile, keyFile));
        List<X509Certificate> authorities = caFile == null ? List.of() : certificates("--ca", caFile);
        Optional<String> credential = token(fileOfToken);
        warnIfReadable("--token-file", fileOfToken, warnings);
        warnIfReadable("--key", keyFile, warnings);
        return new ClientOptions(
                usesTls ? Optional.of(ClientTls.ofApplication(authorities, identity)) : Optional.empty(),
                Optional.ofNullable(name),
                credential,
                Optional.ofNullable(or(socket, profile.get("socket"))),
                Optional.ofNullable(fileOfToken).filter(file -> Files.isRegularFile(Path.of(file))));
    }

    /**
     * Returns the Java client with these options, for any list of addresses.
     *
     * @param loaded the result of {@link #load}, which has the token of a pipe that cannot be read again
     */
    public Function<String, ClientBuilder> clients(Map<String, String> environment, ClientOptions loaded) {
        Profile profile = Profile.read(environment);
        boolean usesTls = tls || "true".equals(profile.get("tls"));
        String caFile = or(ca, profile.get("ca"));
        String certFile = or(cert, profile.get("cert"));
        String keyFile = or(key, profile.get("key"));
        String name = or(serverName, profile.get("server-name"));
        String path = or(socket, profile.get("socket"));
        return addresses -> {
            ClientBuilder client = NexusdClient.builder(addresses);
            if (usesTls) {
                client.tls();
            }
            ifGiven(caFile, file -> client.tls(Path.of(file)));
            if (certFile != null) {
                client.certificate(Path.of(certFile), Path.of(keyFile));
            }
            ifGiven(name, client::serverName);
            ifGiven(path, file -> client.socket(Path.of(file)));
            if (loaded.tokenFile().isPresent()) {
                client.tokenFile(Path.of(loaded.tokenFile().get()));
            } else {
                loaded.token().ifPresent(client::token);
            }
            return client;
        };
    }

    private static void ifGiven(String value, Consumer<String> use) {
        if (value != null && !value.isBlank()) {
            use.accept(value);
        }
    }

    private Optional<String> token(String file) {
        try {
            return file == null || file.isBlank()
                    ? Optional.ofNullable(token).map(CredentialFiles::checkedToken)
                    : Optional.of(CredentialFiles.token(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new CliException(
                    CliException.USAGE, (token == null ? "--token-file: " : "--token: ") + e.getMessage());
        }
    }

    private static void warnIfReadable(String option, String file, Consumer<String> warnings) {
        if (file != null && !file.isBlank() && FilePermissions.isReadableByOthers(Path.of(file))) {
            warnings.accept("nexusd: warning: " + option + ": '" + file
                    + "' can be read by every user of this host; chmod o-r");
        }
    }

    private static Identity identity(String certFile, String keyFile) {
        try {
            return CredentialFiles.identity(certFile, keyFile);
        } catch (IOException e) {
            throw new CliException(CliException.USAGE, "--cert, --key: " + e.getMessage());
        }
    }

    private static List<X509Certificate> certificates(String option, String file) {
        try {
            return CredentialFiles.certificates(file);
        } catch (IOException e) {
            throw new CliException(CliException.USAGE, option + ": " + e.getMessage());
        }
    }

    private static String or(String given, String other) {
        return given == null ? other : given;
    }
}
