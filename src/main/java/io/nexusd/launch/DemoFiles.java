package io.nexusd.launch;

import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.CertificateFiles;
import io.nexusd.certs.PemPair;
import io.nexusd.client.ClientBuilder;
import io.nexusd.client.NexusdClient;
import io.nexusd.demo.Demo;
import io.nexusd.demo.DemoSecurity;
import io.nexusd.security.FilePermissions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files of a demo with TLS, in a temporary directory: certificates, access rules, the key of the beacons, and the configuration. */
final class DemoFiles implements DemoSecurity {
    private static final Duration VALIDITY = Duration.ofDays(90);
    private static final int BEACON_KEY_BYTES = 32;
    /** The nodes may not use the rights of applications, and applications not those of nodes. */
    private static final String CONFIGURATION = """
            tls: {cert: '%1$s/%2$s.crt', key: '%1$s/%2$s.key', ca: '%1$s/ca.crt'}
            mesh.tls: {mode: required, peers: 'spiffe://nexusd.local/demo/node/*'}
            app.tls: {mode: required, client-ca: '%1$s/ca.crt'}
            auth.required: true
            acl.file: '%1$s/acl.yaml'
            discovery.keys: '%1$s/beacons'
            """;

    private static final String RULES = """
            rules:
              - {who: ['spiffe://nexusd.local/demo/app/%s'], allow: [publish], topics: ['demo/#']}
              - {who: ['spiffe://nexusd.local/demo/app/%s'], allow: [subscribe], topics: ['demo/#']}
            """;

    private final Path directory;
    private final CertificateFiles certificates;
    private final CertificateAuthority authority = CertificateAuthority.create("demo", VALIDITY);
    private final Set<String> nodes = new TreeSet<>();
    private final Set<String> applications = new TreeSet<>();

    /** Creates the directory and the files that all nodes share. */
    DemoFiles() throws IOException {
        directory = Files.createTempDirectory("nexusd-demo-");
        certificates = new CertificateFiles(directory);
        certificates.write("ca", new PemPair(authority.certificatePem(), authority.keyPem()), false);
        Files.writeString(directory.resolve("acl.yaml"), RULES.formatted(Demo.PUBLISHER, Demo.SUBSCRIBER));
        byte[] key = new byte[BEACON_KEY_BYTES];
        new SecureRandom().nextBytes(key);
        Path beacons = Files.createFile(directory.resolve("beacons"), FilePermissions.ofNewFile("rw-------"));
        Files.writeString(beacons, Base64.getEncoder().encodeToString(key));
    }

    Path directory() {
        return directory;
    }

    @Override
    public List<String> flags(String node) {
        try {
            Path configuration = directory.resolve(node + ".yaml");
            String quoted = directory.toString().replace("'", "''");
            certificates.write(node, authority.node(node, List.of(), VALIDITY), nodes.contains(node));
            Files.writeString(configuration, CONFIGURATION.formatted(quoted, node));
            nodes.add(node);
            return List.of("--config", configuration.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ClientBuilder application(String name, String... addresses) {
        try {
            if (applications.add(name)) {
                certificates.write(name, authority.app(name, VALIDITY), false);
            }
            return NexusdClient.builder(addresses)
                    .tls(directory.resolve("ca.crt"))
                    .certificate(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void renewNodes() {
        try {
            for (String node : nodes) {
                certificates.write(node, authority.node(node, List.of(), VALIDITY), true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the directory. */
    void delete() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            System.err.println("nexusd demo: cannot delete " + directory + ": " + e.getMessage());
        }
    }
}
