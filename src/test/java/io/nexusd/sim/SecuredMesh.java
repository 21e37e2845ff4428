package io.nexusd.sim;

import static java.time.Duration.ofSeconds;

import io.nexusd.bus.Configuration;
import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.certs.Validity;
import io.nexusd.security.ServerPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** Servers with TLS and access rules, followed by sidecars with the certificates of teams. All applications are local callers. */
final class SecuredMesh {
    static final String TEAMS = "spiffe://nexusd.local/default/sidecar/";

    /** Applications at the servers are anonymous. The right admin shows the checker the ledger of a sidecar. */
    static final String RULES = """
            rules:
              - {who: [anonymous], allow: [admin, publish, retain, subscribe], topics: ["#"]}
              - {who: ["*"], allow: [admin]}
              - {who: ["*"], limits: {job-bytes: 1M}}
            """ + allow("payroll", "payroll/#");

    /** The JDK checks certificates by the real clock, and the daemon by the simulated one. */
    private static final Validity ALWAYS =
            new Validity(Instant.parse("2020-01-01T00:00:00Z"), Instant.parse("2049-01-01T00:00:00Z"));

    final Simulation sim;
    private final CertificateAuthority authority = CertificateAuthority.create("default", ALWAYS);
    private final Path directory;

    SecuredMesh(Path directory, int servers, String... teams) {
        this.directory = directory;
        sim = new Simulation(1, servers + teams.length)
                .set("mesh.tls.mode", "required")
                .set("tls.engine", "jdk")
                .set("tls.ca", write("ca.crt", authority.certificatePem()))
                .set("mqtt.port", SimNode.MQTT_PORT);
        sim.applicationNetwork = "127.";
        Path rules = write("acl.yaml", RULES + allow("shop", "shop/#"));
        for (int i = 0; i < sim.nodes().size(); i++) {
            sim.node(i).peers(IntStream.range(0, servers).toArray());
            if (i < servers) {
                certifyNode(i).set("acl.file", rules);
            } else {
                certifySidecar(i, teams[i - servers]).set("node.role", "sidecar");
            }
        }
    }

    static String allow(String team, String filter) {
        return "  - {who: ['" + TEAMS + team + "'], allow: [publish, retain, subscribe], topics: ['" + filter + "']}\n";
    }

    SimNode certifyNode(int node) {
        return certify(node, authority.node("n" + node, List.of(), ALWAYS));
    }

    SimNode certifySidecar(int node, String team, Instant until) {
        return certify(node, authority.sidecar(team, List.of(), new Validity(ALWAYS.notBefore(), until)));
    }

    SimNode certifyByAnotherAuthority(int node, String team) {
        return certify(node, CertificateAuthority.create("default", ALWAYS).sidecar(team, List.of(), ALWAYS));
    }

    SimNode certifySidecar(int node, String team) {
        return certify(node, authority.sidecar(team, List.of(), ALWAYS));
    }

    private SimNode certify(int node, PemPair pair) {
        return sim.node(node)
                .set("tls.cert", write(node + ".crt", pair.certificate()))
                .set("tls.key", write(node + ".key", pair.key()));
    }

    /** Replaces the rules of the servers, and waits for as long as that may take. */
    void setRules(String rules) {
        write("acl.yaml", rules);
        sim.run(ofSeconds(4));
    }

    /** Turns the checks of a sidecar off, until the rules change. */
    void unlock(int node) {
        sim.node(node).daemon().withBus(bus -> {
            bus.publish(Configuration.SERVER_POLICY, ServerPolicy.OPEN);
            return bus;
        });
        sim.run(ofSeconds(1));
    }

    /** The refusals in the audit logs of all nodes. */
    List<String> denials() {
        return sim.nodes().stream()
                .flatMap(node -> node.log().stream())
                .filter(line -> line.contains("denied action="))
                .toList();
    }

    Path write(String name, String text) {
        try {
            return Files.writeString(directory.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
