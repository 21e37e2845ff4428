package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** The artifact of the client has each class that the client reaches, also through others. Only the wire layer may be among them. */
class ClientBoundaryTest {
    /** The classes that the client shares with the daemon, by package. None knows of settings, routing, access rules or other nodes. */
    private static final Map<String, String> WIRE_LAYER = Map.of(
            "codec",
                    "ElementCount GrpcStatusException HeaderDecoder MessageSlice ProtoFieldReader ProtoFieldWriter RefusalCode Utf8StringCache",
            "model",
                    "AppliedOptions Backoff BoundedMap CacheSlots DaemonAddress Endpoint FilterHint IpAddress JobHeaders JobTimes MonotonicClock TextFiles TlsEngine TlsVersion",
            "security", "CertificateChains CredentialFiles Identity KeyKinds Pem Secrets",
            "transport", "EventLoops FileAccess NettyBuffers NettyChannels TurnLoop",
            "transport.connect", "ClientOptions ConnectionActivity Connector HttpClients",
            "transport.grpc",
                    "CallEndHandler ClientCall GrpcDeframer GrpcFrames GzipMessage PartialMessage ServiceNames SpareArray StreamHeartbeat StreamTokens",
            "transport.http2",
                    "Bypassable ConnectionWrites DataFrames DirectWrites IdleSocket LoneWrites StreamWritability",
            "transport.tls", "ClientKey ClientTls KeyStores TlsEngines TlsFailures");

    private static final Pattern USE =
            Pattern.compile("(?m)^ +io\\.nexusd\\.([\\w.]+)\\S* +-> io\\.nexusd\\.([\\w.]+)");

    @Test
    void shouldNeedTheWireLayerAndNothingElseOfTheDaemon() {
        Set<String> allowed = new TreeSet<>();
        WIRE_LAYER.forEach(
                (home, names) -> List.of(names.split(" ", -1)).forEach(name -> allowed.add(home + "." + name)));

        Map<String, String> userByClass = reachedFromTheClient();
        userByClass.keySet().removeIf(name -> name.startsWith("client.") || name.startsWith("proto.sidecar."));

        assertThat(userByClass.keySet())
                .as("each class with one that uses it: " + userByClass)
                .containsExactlyInAnyOrderElementsOf(allowed);
    }

    private static Map<String, String> reachedFromTheClient() {
        Map<String, Set<String>> uses = uses();
        Map<String, String> userByClass = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>(uses.keySet().stream()
                .filter(name -> name.startsWith("client."))
                .toList());
        while (!open.isEmpty()) {
            String user = open.remove();
            for (String used : uses.getOrDefault(user, Set.of())) {
                if (userByClass.putIfAbsent(used, user) == null) {
                    open.add(used);
                }
            }
        }
        return userByClass;
    }

    /** Unlike ArchUnit, jdeps also sees the class of a constant, whose source the compiler needs. A nested class counts as its file. */
    private static Map<String, Set<String>> uses() {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int status = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(out, out, "-v", "-filter:none", "-e", "io\\.nexusd\\..*", "target/classes");
        assertThat(status).withFailMessage(output::toString).isZero();
        Map<String, Set<String>> uses = new HashMap<>();
        USE.matcher(output.toString())
                .results()
                .forEach(use -> uses.computeIfAbsent(use.group(1), name -> new TreeSet<>())
                        .add(use.group(2)));
        return uses;
    }
}
