package io.nexusd.certs;

import io.nexusd.codec.Amounts;
import io.nexusd.model.ShellWord;
import io.nexusd.security.Pem;
import io.nexusd.security.Secrets;
import io.nexusd.telemetry.SafeText;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/**
 * The command {@code certs}, which creates and shows certificates for TLS. After creating files it prints the configuration that uses
 * them, in YAML.
 */
@Command(
        name = "nexusd certs",
        description = "Creates and shows certificates for TLS between nodes and with applications.",
        sortOptions = false,
        usageHelpAutoWidth = true,
        synopsisSubcommandLabel = "COMMAND")
public final class CertsCommand {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int MAX_DAYS = 36_500;

    private static final String DEFAULT_DIRECTORY = "certs";
    private static final String DEFAULT_CLUSTER = "default";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    private boolean help;

    private final PrintStream out;
    private final PrintStream err;

    private CertsCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns the model of the command, from which manual pages and completion scripts are generated. */
    public static CommandLine commandLine(PrintStream out, PrintStream err) {
        return new CommandLine(new CertsCommand(out, err));
    }

    /**
     * Runs the command.
     *
     * @return the exit code: 0 done, 1 failed, 2 usage
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return commandLine(out, err)
                .setExpandAtFiles(false)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setParameterExceptionHandler((e, given) -> failed(USAGE, e.getMessage() + "; see --help", err))
                .setExecutionExceptionHandler((e, command, parsed) -> {
                    if (e instanceof IllegalArgumentException) {
                        return failed(USAGE, e.getMessage(), err);
                    }
                    boolean isExplained = e instanceof IOException || e instanceof IllegalStateException;
                    return failed(FAILED, isExplained ? e.getMessage() : e.toString(), err);
                })
                .execute(args);
    }

    /** Options of the command that creates a CA. */
    static final class CaOptions {
        @Parameters(
                paramLabel = "DIR",
                arity = "0..1",
                defaultValue = DEFAULT_DIRECTORY,
                description = "Directory of the files. Default: ${DEFAULT-VALUE}.")
        private Path directory;

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "The cluster.id of the nodes. Default: that of the CA that --force replaces, otherwise "
                        + DEFAULT_CLUSTER + ".")
        private String cluster;

        @Option(
                names = "--days",
                paramLabel = "N",
                converter = Amounts.Days.class,
                defaultValue = "365",
                description = "Validity in days. Default: ${DEFAULT-VALUE}.")
        private int days;

        @Option(
                names = "--force",
                description =
                        "Replace existing files. Certificates that the former CA has signed are not valid under the"
                                + " new one.")
        private boolean replaces;
    }

    /** Options of the commands that create a certificate signed by the CA. */
    static final class LeafOptions {
        @Option(
                names = "--host",
                paramLabel = "HOST",
                description =
                        "DNS name or IP address under which clients connect to it. Can be repeated. Default: those of"
                                + " the certificate that --force replaces.")
        private List<String> hosts = List.of();

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = DEFAULT_DIRECTORY,
                description = "Directory of the CA and of the new files. Default: ${DEFAULT-VALUE}.")
        private Path directory;

        @Option(
                names = "--days",
                paramLabel = "N",
                converter = Amounts.Days.class,
                defaultValue = "90",
                description = "Validity in days, at most that of the CA. Default: ${DEFAULT-VALUE}.")
        private int days;

        @Option(names = "--force", description = "Replace existing files, to renew a certificate.")
        private boolean replaces;
    }

    /** A method of {@link CertificateAuthority} that creates a certificate. */
    private interface Issuance {
        PemPair issue(CertificateAuthority ca, String name, List<String> hosts, Duration validity);
    }

    @Command(
            name = "init",
            description = "Creates a certificate authority (CA) for a cluster: ca.crt and ca.key.",
            sortOptions = false,
            usageHelpAutoWidth = true)
    int init(@Mixin CaOptions options) throws IOException {
        CertificateFiles files = new CertificateFiles(options.directory);
        String cluster = options.cluster == null ? formerCluster(files) : options.cluster;
        CertificateAuthority ca = CertificateAuthority.create(cluster, validity(options.days));
        files.write(CertificateFiles.CA, new PemPair(ca.certificatePem(), ca.keyPem()), options.replaces);
        printFiles(files, CertificateFiles.CA, "CA of cluster " + ca.cluster());
        out.println("tls:");
        printPath("  ca", files.certificate(CertificateFiles.CA));
        return 0;
    }

    @Command(
            name = "node",
            description = "Creates a certificate for a node, signed by the CA: NAME.crt and NAME.key.",
            sortOptions = false,
            usageHelpAutoWidth = true)
    int node(
            @Parameters(paramLabel = "NAME", description = "Name of the node.") String name, @Mixin LeafOptions options)
            throws IOException {
        CertificateAuthority ca = issue(name, "node", options, CertificateAuthority::node);
        printIdentity(name, options);
        out.println(
                "# Applications have certificates of the same CA, so only those of nodes are accepted in the mesh:");
        out.println("mesh:");
        out.println("  tls:");
        out.println("    peers: " + quoted(SubjectNames.uri(ca.cluster(), "node", "*")));
        return 0;
    }

    @Command(
            name = "sidecar",
            description =
                    "Creates a certificate for a sidecar that has only the rights of its application: NAME.crt and NAME.key.",
            sortOptions = false,
            usageHelpAutoWidth = true)
    int sidecar(
            @Parameters(paramLabel = "NAME", description = "Name of the application.") String name,
            @Mixin LeafOptions options)
            throws IOException {
        CertificateAuthority ca = issue(name, "sidecar", options, CertificateAuthority::sidecar);
        out.println("# Its principal in the access rules: " + SubjectNames.uri(ca.cluster(), "sidecar", name));
        out.println("node:");
        out.println("  role: sidecar");
        printIdentity(name, options);
        out.println("mesh:");
        out.println("  tls:");
        out.println("    mode: required");
        out.println("    # The other nodes need both patterns too:");
        out.println("    peers: [" + quoted(SubjectNames.uri(ca.cluster(), "node", "*")) + ", "
                + quoted(SubjectNames.uri(ca.cluster(), "sidecar", "*")) + "]");
        return 0;
    }

    @Command(
            name = "app",
            description =
                    "Creates a certificate for an application, signed by the CA: NAME.crt and NAME.key. With --host,"
                            + " it is also valid for a server.",
            sortOptions = false,
            usageHelpAutoWidth = true)
    int app(
            @Parameters(paramLabel = "NAME", description = "Name of the application.") String name,
            @Mixin LeafOptions options)
            throws IOException {
        issue(name, "application", options, CertificateAuthority::app);
        out.println("# The application presents these files. Configuration of the nodes to which it connects:");
        out.println("app:");
        out.println("  tls:");
        printPath("    client-ca", new CertificateFiles(options.directory).certificate(CertificateFiles.CA));
        return 0;
    }

    @Command(
            name = "show",
            description = "Shows the certificates in files: names, usages, validity and SHA-256 fingerprint.",
            sortOptions = false,
            usageHelpAutoWidth = true)
    int show(
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..*",
                            description =
                                    "Files in PEM format. Default: those in the directory " + DEFAULT_DIRECTORY + ".")
                    List<Path> files)
            throws IOException {
        int exitCode = 0;
        for (Path file : files == null ? CertificateFiles.all(Path.of(DEFAULT_DIRECTORY)) : files) {
            try {
                List<X509Certificate> certificates = certificates(file);
                for (int i = 0; i < certificates.size(); i++) {
                    out.println(file + (certificates.size() == 1 ? "" : " " + (i + 1) + "/" + certificates.size()));
                    CertificateReport.print(certificates.get(i), out);
                }
            } catch (IOException e) {
                exitCode = failed(FAILED, e.getMessage(), err);
            }
        }
        return exitCode;
    }

    private CertificateAuthority issue(String name, String kind, LeafOptions options, Issuance issuance)
            throws IOException {
        CertificateFiles files = new CertificateFiles(options.directory);
        if (SubjectNames.checkedName(name).equalsIgnoreCase(CertificateFiles.CA)) {
            throw new IllegalArgumentException("the name '" + name + "' is that of the CA's files; choose another one");
        }
        Duration validity = validity(options.days);
        CertificateAuthority ca = readCa(options.directory);
        List<String> hosts = options.hosts;
        if (hosts.isEmpty() && options.replaces && Files.exists(files.certificate(name))) {
            hosts = SubjectNames.hosts(certificates(files.certificate(name)).get(0));
        }
        files.write(name, issuance.issue(ca, name, hosts, validity), options.replaces);
        printFiles(files, name, kind + " " + name + " of cluster " + ca.cluster());
        Instant caEnd = certificates(files.certificate(CertificateFiles.CA))
                .get(0)
                .getNotAfter()
                .toInstant();
        if (caEnd.isBefore(Instant.now().plus(validity).minus(Duration.ofDays(1)))) {
            out.println("# The CA expires at " + caEnd + ", so the certificate lasts less than " + options.days
                    + " days; replace the CA before then (docs/operating/security.md)");
        }
        return ca;
    }

    /** The names in all certificates contain the cluster, and configurations and access rules contain these names. */
    private static String formerCluster(CertificateFiles files) {
        try {
            return SubjectNames.cluster(
                            certificates(files.certificate(CertificateFiles.CA)).get(0))
                    .orElse(DEFAULT_CLUSTER);
        } catch (IOException missingOrDamaged) {
            return DEFAULT_CLUSTER;
        }
    }

    private static CertificateAuthority readCa(Path directory) throws IOException {
        CertificateFiles files = new CertificateFiles(directory);
        if (!Files.exists(files.certificate(CertificateFiles.CA))) {
            throw new IOException("there is no CA in " + directory + "; create one with `nexusd certs init "
                    + ShellWord.first(directory.toString()) + "`, or name its directory with --dir");
        }
        String certificate = CertificateFiles.read(files.certificate(CertificateFiles.CA));
        String key = CertificateFiles.read(files.key(CertificateFiles.CA));
        try {
            return CertificateAuthority.read(certificate, key);
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot use the CA in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        String text = CertificateFiles.read(file);
        try {
            return Pem.certificates(text);
        } catch (CertificateException e) {
            throw new IOException(file + " " + e.getMessage(), e);
        }
    }

    private static Duration validity(int days) {
        if (days < 1 || days > MAX_DAYS) {
            throw new IllegalArgumentException("--days: " + days + " is not between 1 and " + MAX_DAYS);
        }
        return Duration.ofDays(days);
    }

    private void printFiles(CertificateFiles files, String name, String description) throws IOException {
        X509Certificate certificate = certificates(files.certificate(name)).get(0);
        out.println("# " + files.certificate(name) + ", " + files.key(name) + ": " + description + ", valid until "
                + certificate.getNotAfter().toInstant());
        List<String> hosts = SubjectNames.hosts(certificate);
        if (!hosts.isEmpty()) {
            out.println("# hosts: " + String.join(", ", hosts));
        }
    }

    private void printIdentity(String name, LeafOptions options) {
        CertificateFiles files = new CertificateFiles(options.directory);
        out.println("tls:");
        printPath("  cert", files.certificate(name));
        printPath("  key", files.key(name));
        printPath("  ca", files.certificate(CertificateFiles.CA));
    }

    private void printPath(String key, Path file) {
        out.println(key + ": " + quoted(file.toAbsolutePath().normalize().toString()));
    }

    /** A YAML scalar. */
    private static String quoted(String text) {
        return text.matches("[\\w/.-]+") ? text : "'" + text.replace("'", "''") + "'";
    }

    private static int failed(int exitCode, String message, PrintStream err) {
        err.println("nexusd certs: " + SafeText.escaped(Secrets.hidden(message)));
        return exitCode;
    }
}
