package io.nexusd.certs;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.Pem;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.Rounds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.spec.InvalidKeySpecException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

class CertsCommandTest {
    @TempDir
    private Path temporary;

    private Path directory;

    @BeforeEach
    void chooseDirectory() {
        directory = temporary.resolve("new").resolve("certs of o'hara");
    }

    @Test
    void shouldPrintTheConfigurationThatUsesTheFiles() {
        assertThat(yaml(succeeds("init", directory.toString(), "--cluster", "blue")))
                .isEqualTo(Map.of("tls", Map.of("ca", path("ca.crt"))));
        assertThat(yaml(succeeds("node", "n1", "--dir", directory.toString())))
                .isEqualTo(Map.of(
                        "tls", Map.of("cert", path("n1.crt"), "key", path("n1.key"), "ca", path("ca.crt")),
                        "mesh", Map.of("tls", Map.of("peers", "spiffe://nexusd.local/blue/node/*"))));
        assertThat(yaml(succeeds("app", "gw-1", "--dir", directory.toString())))
                .isEqualTo(Map.of("app", Map.of("tls", Map.of("client-ca", path("ca.crt")))));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldCreateKeysThatOnlyTheOwnerCanRead() throws IOException {
        createNode("n1");
        assertThat(mode(directory)).isEqualTo("rwx------");
        assertThat(mode(directory.resolve("ca.key"))).isEqualTo("rw-------");
        assertThat(mode(directory.resolve("n1.key"))).isEqualTo("rw-------");
        assertThat(files()).containsExactlyInAnyOrder("ca.crt", "ca.key", "n1.crt", "n1.key");
    }

    @Test
    void shouldKeepTheClusterOfACaThatIsReplaced() {
        succeeds("init", directory.toString(), "--cluster", "blue");
        assertThat(succeeds("init", directory.toString(), "--force")).contains("CA of cluster blue");
        assertThat(succeeds("init", directory.toString(), "--force", "--cluster", "green"))
                .contains("CA of cluster green");
    }

    @Test
    void shouldReplaceFilesOnlyWithForce() throws IOException {
        createNode("n1", "--host", "10.0.0.7");
        String ca = read("ca.crt");
        String certificate = read("n1.crt");
        String key = read("n1.key");
        assertThat(fails(1, "init", directory.toString())).contains("ca.key exists", "--force");
        assertThat(fails(1, "node", "n1", "--dir", directory.toString())).contains("n1.key exists", "--force");
        Files.delete(directory.resolve("n1.key"));
        assertThat(fails(1, "app", "n1", "--dir", directory.toString())).contains("n1.crt exists", "--force");
        assertThat(files()).containsExactlyInAnyOrder("ca.crt", "ca.key", "n1.crt");
        assertThat(read("ca.crt")).isEqualTo(ca);
        assertThat(read("n1.crt")).isEqualTo(certificate);

        assertThat(succeeds("node", "n1", "--dir", directory.toString(), "--force"))
                .contains("hosts: n1, 10.0.0.7, localhost, 127.0.0.1, ::1\n");
        assertThat(read("n1.crt")).isNotEqualTo(certificate);
        assertThat(read("n1.key")).isNotEqualTo(key);
        assertThat(succeeds("node", "n1", "--dir", directory.toString(), "--force", "--host", "10.0.0.8"))
                .contains("hosts: n1, 10.0.0.8, localhost, 127.0.0.1, ::1\n");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldKeepTheAccessOfRenewedFiles() throws IOException {
        createNode("n1");
        Files.setPosixFilePermissions(directory.resolve("n1.key"), PosixFilePermissions.fromString("rw-r--r--"));
        Files.setPosixFilePermissions(directory.resolve("n1.crt"), PosixFilePermissions.fromString("rw-r-----"));
        succeeds("node", "n1", "--dir", directory.toString(), "--force");
        assertThat(mode(directory.resolve("n1.key"))).isEqualTo("rw-r-----");
        assertThat(mode(directory.resolve("n1.crt"))).isEqualTo("rw-r-----");
    }

    /** A reader that finds a key and a certificate that do not match reads both again. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldShowReadersCompleteFilesDuringRenewals()
            throws IOException, CertificateException, InvalidKeySpecException {
        createNode("n1");
        CompletableFuture<Void> renewals = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < 30; i++) {
                        succeeds("node", "n1", "--dir", directory.toString(), "--force");
                    }
                },
                OwnThread::start);
        while (!renewals.isDone()) {
            assertThat(Pem.certificates(read("n1.crt"))).hasSize(1);
            assertThat(Pem.privateKey(read("n1.key")).getAlgorithm()).isEqualTo("EC");
            for (String file : files()) {
                if (file.contains(".key")) {
                    assertThat(modeIfPresent(directory.resolve(file))).isIn("", "rw-------");
                }
            }
        }
        renewals.join();
    }

    @Test
    void shouldExplainWrongUsage() {
        succeeds("init", directory.toString());
        assertThat(fails(2)).contains("--help");
        assertThat(fails(2, "frobnicate")).contains("frobnicate", "--help");
        assertThat(fails(2, "node")).contains("NAME");
        assertThat(fails(2, "init", "--days", "0")).contains("--days: 0 is not between 1 and 36500");
        assertThat(fails(2, "init", "--days", "soon")).contains("soon");
        assertThat(fails(2, "init", "--cluster", "a b")).contains("'a b'");
        for (String name : List.of("a b", "../n1", "..", "a\"b", "'", "a".repeat(300))) {
            assertThat(fails(2, "node", name, "--dir", directory.toString())).contains("1 to 64 letters");
        }
        assertThat(fails(2, "app", "CA", "--dir", directory.toString(), "--force"))
                .contains("choose another");
        assertThat(fails(2, "node", "n1", "--dir", directory.toString(), "--host", "10.0.0.7:5671"))
                .contains("10.0.0.7:5671");
    }

    @Test
    void shouldExplainFilesThatCannotBeUsed() throws IOException {
        assertThat(fails(1, "node", "n1", "--dir", directory.toString()))
                .contains("there is no CA in " + directory, "nexusd certs init");
        Path file = Files.writeString(temporary.resolve("file"), "x");
        assertThat(fails(1, "init", file.toString())).contains("cannot write", "file exists");
        assertThat(fails(1, "show", file.toString())).contains("-----BEGIN CERTIFICATE-----");
        assertThat(fails(1, "show", temporary.resolve("none").toString())).contains("none: it does not exist");
        assertThat(fails(1, "show", temporary.toString())).contains("cannot read " + temporary);
        succeeds("init", directory.toString());
        Files.copy(file, directory.resolve("ca.key"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(fails(1, "app", "a", "--dir", directory.toString())).contains("cannot use the CA", "PRIVATE KEY");
    }

    @Test
    void shouldShowEachCertificateOfAFile() throws IOException {
        createNode("n1");
        Path bundle = Files.writeString(temporary.resolve("bundle.pem"), "text\r\n" + read("n1.crt") + read("ca.crt"));
        String text = succeeds("show", bundle.toString());
        assertThat(text.lines())
                .contains(bundle + " 1/2", bundle + " 2/2")
                .contains("  subject  CN=n1")
                .contains("  issuer   CN=NexusD CA of default")
                .contains(
                        "  names    URI:spiffe://nexusd.local/default/node/n1, DNS:n1, DNS:localhost, IP:127.0.0.1, IP:::1")
                .contains("  names    URI:urn:nexusd:cluster:default")
                .contains("  usages   digitalSignature, serverAuth, clientAuth")
                .contains("  usages   CA, keyCertSign, cRLSign")
                .anyMatch(line -> line.matches("  valid    .*Z to .*Z \\(days left: 89\\)"))
                .anyMatch(line -> line.matches("  sha-256  [0-9a-f]{64}"));
    }

    @Test
    void shouldShowWhetherACertificateIsValidNow() throws IOException {
        CertificateAuthority ca = CertificateAuthority.create("blue", Duration.ofDays(1));
        Instant now = Instant.now();
        Path file = temporary.resolve("a.crt");
        Files.writeString(
                file,
                ca.app("a", List.of(), new Validity(now.minusSeconds(9), now.minusSeconds(5)))
                        .certificate());
        assertThat(succeeds("show", file.toString())).contains("(expired)");
        Files.writeString(
                file,
                ca.app("a", List.of(), new Validity(now.plusSeconds(5000), now.plusSeconds(9000)))
                        .certificate());
        assertThat(succeeds("show", file.toString())).contains("(not valid yet)");
    }

    @Test
    void shouldNotFailWithAnExceptionForDamagedFiles() throws IOException, CertificateException {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        CertificateAuthority ca = CertificateAuthority.create("blue", Duration.ofDays(1));
        byte[] der = Pem.certificates(
                        ca.node("n1", List.of("10.0.0.7"), Duration.ofDays(1)).certificate())
                .get(0)
                .getEncoded();
        String pem = Pem.encode(Pem.CERTIFICATE, der);
        List<String> arguments = new ArrayList<>(List.of("show"));
        for (int i = 0; i < Rounds.of(3000); i++) {
            Path file = temporary.resolve(i + ".pem");
            arguments.add(file.toString());
            byte[] damaged = der.clone();
            for (int j = random.nextInt(4); j >= 0; j--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            }
            byte[] noise = new byte[random.nextInt(300)];
            random.nextBytes(noise);
            switch (i % 4) {
                case 0 -> Files.write(file, noise);
                case 1 -> Files.writeString(file, Pem.encode(Pem.CERTIFICATE, noise));
                case 2 -> Files.writeString(file, pem.substring(0, random.nextInt(pem.length())));
                default -> Files.writeString(file, Pem.encode(Pem.CERTIFICATE, damaged));
            }
        }

        Run run = run(arguments.toArray(String[]::new));

        assertThat(run.exitCode()).as("seed %d", seed).isEqualTo(1);
        assertThat(run.errors().lines()).as("seed %d", seed).noneMatch(line -> line.contains("Exception"));
        assertThat(arguments.subList(1, arguments.size()))
                .as("seed %d", seed)
                .allMatch(file -> run.errors().contains(file) || run.output().contains(file));
    }

    @Test
    void shouldRefuseDeepNesting() throws IOException {
        byte[] nested = new byte[200_000];
        for (int i = 0; i < nested.length; i += 2) {
            nested[i] = 0x30;
            nested[i + 1] = (byte) 0x80;
        }
        Path file = Files.writeString(temporary.resolve("nested.pem"), Pem.encode(Pem.CERTIFICATE, nested));
        assertThat(fails(1, "show", file.toString())).contains("not in DER");
    }

    private void createNode(String name, String... options) {
        succeeds("init", directory.toString());
        List<String> arguments = new ArrayList<>(List.of("node", name, "--dir", directory.toString()));
        arguments.addAll(List.of(options));
        succeeds(arguments.toArray(String[]::new));
    }

    private static String succeeds(String... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.errors()).isZero();
        assertThat(run.errors()).isEmpty();
        return run.output();
    }

    /** Returns the errors, which are one line. */
    private static String fails(int exitCode, String... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.errors()).isEqualTo(exitCode);
        assertThat(run.output()).isEmpty();
        assertThat(run.errors()).startsWith("nexusd certs: ").hasLineCount(1);
        return run.errors();
    }

    private static Run run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = CertsCommand.run(
                arguments,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private record Run(int exitCode, String output, String errors) {}

    private static Object yaml(String text) {
        return new Yaml().load(text);
    }

    private String path(String file) {
        return directory.resolve(file).toString();
    }

    private String read(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    /** Temporary files can be renamed at any time. */
    private static String modeIfPresent(Path file) throws IOException {
        try {
            return mode(file);
        } catch (NoSuchFileException e) {
            return "";
        }
    }
}
