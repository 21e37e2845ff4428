package io.nexusd.testkit;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.jni.NativeLibrary;
import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Requirements of tests beyond a JDK and Maven. A test whose requirement is not met is left out and listed at the end of the build.
 * With {@code -Dnexusd.lab=required} it fails instead; {@code -Dnexusd.lab=off} leaves out all such tests.
 */
public enum Needs {
    NETWORK_NAMESPACES(
            "root, network namespaces, and Debian's packages iproute2, nftables, dnsmasq-base, iputils-ping and python3",
            () -> "0".equals(output("id", "-u").strip())
                    && succeeds("unshare", "--net", "true")
                    && List.of("ip", "nft", "dnsmasq", "ping", "python3").stream()
                            .allMatch(Needs::isInstalled)),
    KUBECTL("kubectl 1.24 or later, which renders the manifests", () -> succeeds("kubectl", "kustomize", "k8s")),
    HELM(
            "Helm's native library, which com.marcnuri.helm-java has for Linux on amd64, macOS, and Windows on amd64",
            Needs::hasHelm),
    PYTHON(
            "Debian's packages python3-grpcio and python3-protobuf",
            () -> succeeds(
                    System.getProperty("nexusd.python", "/usr/bin/python3"), "-c", "import grpc, google.protobuf")),
    NODE("Node.js with npm", () -> succeeds("node", "--version") && succeeds("npm", "--version")),
    PIP(
            "Python 3.15 or later with venv and pip, and git",
            () -> succeeds("python3", "-c", "import sys, venv, ensurepip, pip; assert sys.version_info >= (3, 15)")
                    && isInstalled("git")),
    GO(
            "Go 1.27 or later, and a C compiler for its race detector",
            () -> output("go", "list", "-f", "{{context.CgoEnabled}} {{context.ReleaseTags}}", "runtime")
                    .matches("(?s)true .*go1\\.27\\b.*")),
    CHROMIUM("Chromium, Debian's package chromium", () -> succeeds("chromium", "--version")),
    PROMETHEUS("prometheus and promtool, Debian's package prometheus", () -> succeeds("prometheus", "--version")),
    COMPOSE("docker-compose, Debian's package of that name", () -> succeeds("docker-compose", "--version")),
    NATS_SERVER("nats-server, Debian's package of that name", () -> succeeds("nats-server", "--version")),
    HAPROXY("haproxy, Debian's package of that name", () -> succeeds("haproxy", "-v")),
    NGINX("nginx, Debian's package nginx-light", () -> succeeds("nginx", "-v")),
    MOSQUITTO(
            "mosquitto_pub and mosquitto_sub, Debian's package mosquitto-clients", () -> isInstalled("mosquitto_pub")),
    MOSQUITTO_BROKER(
            "mosquitto and mosquitto_passwd, Debian's package mosquitto", () -> isInstalled("mosquitto_passwd")),
    PHP("Debian's packages php-cli and jq", () -> isInstalled("php") && isInstalled("jq")),
    KCAT("kcat, Debian's package of that name", () -> succeeds("kcat", "-V")),
    OPENSSL("openssl", () -> succeeds("openssl", "version")),
    BORINGSSL("Linux on x86-64 or ARM64, for the library of BoringSSL", OpenSsl::isAvailable),
    TMUX("tmux", () -> succeeds("tmux", "-V")),
    NATIVE_SOCKETS("Linux on x86-64, ARM64 or RISC-V, for datagram sockets with a path", Epoll::isAvailable),
    SYSTEMD(
            "systemd-analyze of systemd 250 or later, Debian's package systemd",
            () -> succeeds("systemd-analyze", "security", "--offline=true", "deploy/debian/nexusd.service")),
    DEBIAN_PACKAGE("the Debian package that mvn -Pdeb makes, and bash", Needs::hasDebianPackage),
    OTHER_JDK(
            "a JDK of another version, 25 or later, in /usr/lib/jvm or named by -Dnexusd.jdks",
            () -> !OtherJdks.find().isEmpty()),
    FAKETIME("libfaketime, Debian's package faketime", SteppedClock::isInstalled),
    BASELINE(
            "the last release: -Dnexusd.baseline=$(scripts/nexusd-baseline)",
            () -> System.getProperty(Baseline.PROPERTY) != null),
    KUBERNETES(
            "a Kubernetes cluster that is named to them, see docs/internals/deployment-tests.md",
            () -> !System.getProperty("nexusd.kube.context", "").isBlank()),
    MUCH_TIME(
            "much time: -Dnexusd.long, or its name in -Dtest or -Dit.test",
            () -> Stream.of("nexusd.long", "test", "it.test").anyMatch(name -> System.getProperty(name) != null)),
    TIME(
            "time: -Dnexusd.long, or its name in -Dtest or -Dit.test",
            () -> "required".equals(mode()) || MUCH_TIME.isMet());

    private static final Path LEFT_OUT = Path.of("target", "left-out");

    private final String description;
    private final BooleanSupplier probe;
    private Boolean isMet;

    Needs(String description, BooleanSupplier probe) {
        this.description = description;
        this.probe = probe;
    }

    /**
     * Checks the requirement.
     *
     * @throws TestAbortedException if it is not met: the calling test is left out and listed
     * @throws IllegalStateException if it is not met with {@code -Dnexusd.lab=required}
     */
    public void require() {
        String test = testClass();
        unmet(test).ifPresent(why -> {
            throw new TestAbortedException(why);
        });
    }

    /**
     * Returns the reason for leaving out a test, empty if the requirement is met.
     *
     * @throws IllegalStateException if it is not met with {@code -Dnexusd.lab=required}
     */
    public Optional<String> unmet(String test) {
        String mode = mode();
        if (!List.of("auto", "required", "off").contains(mode)) {
            throw new IllegalStateException("-Dnexusd.lab=" + mode + " is not one of auto, required, off");
        }
        if (!"off".equals(mode) && isMet()) {
            return Optional.empty();
        }
        // Debian 12 has no package of another JDK or of a cluster, and only a release has much time.
        if ("required".equals(mode)
                && !List.of(OTHER_JDK, KUBERNETES, MUCH_TIME).contains(this)) {
            throw new IllegalStateException(
                    "this test needs " + description + ", and -Dnexusd.lab=required asks for it");
        }
        list(test);
        return Optional.of(test + " needs " + description);
    }

    static String mode() {
        return System.getProperty("nexusd.lab", "auto");
    }

    private synchronized boolean isMet() {
        if (isMet == null) {
            isMet = probe.getAsBoolean();
        }
        return isMet;
    }

    private void list(String test) {
        try {
            Files.createDirectories(LEFT_OUT);
            Files.writeString(
                    LEFT_OUT.resolve(test + "." + name() + ".txt"),
                    test + ": needs " + description + "\n",
                    StandardCharsets.UTF_8,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the innermost test class on the stack, since helpers check requirements on behalf of tests. */
    private static String testClass() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith("io.nexusd.") && name.matches(".*(Test|IT)"))
                        .map(name -> name.substring(name.lastIndexOf('.') + 1))
                        .findFirst()
                        .orElse("a test"));
    }

    /** A package older than the jar belongs to another build. */
    private static boolean hasDebianPackage() {
        Path jar = Path.of("target", "nexusd.jar");
        return isInstalled("bash")
                && DebianPackage.built()
                        .filter(deb ->
                                deb.toFile().lastModified() >= jar.toFile().lastModified())
                        .isPresent();
    }

    /** Checks for the native library first, since helm-java would otherwise download one. */
    private static boolean hasHelm() {
        try {
            return ServiceLoader.load(NativeLibrary.class).findFirst().isPresent()
                    && !Helm.version().call().isEmpty();
        } catch (LinkageError | IllegalStateException e) {
            return false;
        }
    }

    private static boolean isInstalled(String program) {
        return succeeds("sh", "-c", "command -v " + program);
    }

    private static boolean succeeds(String... command) {
        try {
            return ShellCommand.attempt("", List.of(command)).exitCode() == 0;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private static String output(String... command) {
        try {
            return ShellCommand.attempt("", List.of(command)).output();
        } catch (UncheckedIOException e) {
            return "";
        }
    }
}
