package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.nexusd.bus.Notes;
import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Tracked;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Sha256;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends each kind of note between a server and a sidecar with a sidecar certificate, past the checks of that sidecar. */
@Simulated
class SidecarNotesSimulationTest {
    private static final String PRINCIPAL = SecuredMesh.TEAMS + "shop";

    private final List<Note> arrived = new ArrayList<>();
    private SimNode server;
    private SimNode sidecar;

    @Test
    void shouldApplyTheRuleOfEachKindInBothDirections(@TempDir Path directory) throws IOException {
        Simulation sim = new SecuredMesh(directory, 1, "shop").sim.up();
        sim.run(ofSeconds(10));
        server = sim.node(0);
        sidecar = sim.node(1);
        recordNotes();
        Set<String> covered = new TreeSet<>();
        SoftAssertions softly = new SoftAssertions();
        for (String row : rows()) {
            String[] cells = row.split(" +\\| ", -1);
            Note note = parse(cells[1]);
            double denied = server.metric("nexusd_access_denied_total");
            SimNode sender = cells[0].equals("from") ? sidecar : server;
            NodeId receiver = new NodeId((cells[0].equals("from") ? server : sidecar).id());
            arrived.clear();
            sender.daemon().host.execute(() -> exchange(sender).peers().send(receiver, note));
            sim.run(ofMillis(5));

            String expected = cells[2].replaceFirst("^! ", "");
            softly.assertThat(arrived)
                    .as(row)
                    .isEqualTo(
                            expected.equals("nothing")
                                    ? List.of()
                                    : List.of(expected.equals("same") ? note : parse(expected)));
            softly.assertThat(server.metric("nexusd_access_denied_total") > denied)
                    .as("audited: %s", row)
                    .isEqualTo(cells[2].startsWith("!"));
            covered.add(cells[0] + " "
                    + Note.getDescriptor()
                            .findFieldByNumber(note.getKindCase().getNumber())
                            .getName());
        }
        softly.assertAll();
        assertThat(Note.getDescriptor().getFields().stream()
                        .flatMap(kind -> Stream.of("from " + kind.getName(), "to " + kind.getName()))
                        .filter(kind -> !covered.contains(kind)))
                .as("kinds without a row in sidecar-notes.txt")
                .isEmpty();
    }

    /** Replaces the protocols of both nodes, which would answer the notes. */
    @SuppressWarnings("unchecked")
    private void recordNotes() {
        ((List<?>) Stores.field(exchange(sidecar), "protocols")).clear();
        List<NoteExchange.Protocol> protocols =
                (List<NoteExchange.Protocol>) Stores.field(exchange(server), "protocols");
        protocols.clear();
        protocols.add(new NoteExchange.Protocol() {
            @Override
            public void onNote(NodeId from, Note note) {
                arrived.add(note);
            }

            @Override
            public void onReset(NodeId peer) {
                arrived.add(Note.newBuilder().setHello(true).build());
            }
        });
        server.daemon().on(Notes.SEND, sent -> {
            try {
                arrived.add(Note.parseFrom(sent.note().array()));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static NoteExchange exchange(SimNode node) {
        return (NoteExchange) Stores.of(node.daemon().host, "NoteExchange").orElseThrow();
    }

    private static List<String> rows() throws IOException {
        try (InputStream in = SidecarNotesSimulationTest.class.getResourceAsStream("sidecar-notes.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    private Note parse(String text) throws IOException {
        Map<String, String> words = Map.of(
                "SIDECAR",
                sidecar.id(),
                "SERVER",
                server.id(),
                "PRINCIPAL",
                PRINCIPAL,
                "DENIAL",
                "'" + PRINCIPAL + "' may not publish on 'payroll/a'; ask who keeps the ACL of this node",
                "OWNER",
                Sha256.hex(PRINCIPAL).substring(0, 32),
                "PUBLISHER",
                Tracked.digest(PRINCIPAL),
                "OURS",
                "$share/g/shop/#",
                "THEIRS",
                "$share/g/payroll/#",
                "OWN_STATE",
                state(PRINCIPAL),
                "FOREIGN_STATE",
                state("operator"));
        return TextFormat.parse(
                Pattern.compile("<(\\S+) (\\w+)>|" + String.join("|", words.keySet()))
                        .matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(
                                found.group(1) == null
                                        ? '"' + words.get(found.group()) + '"'
                                        : packed(found.group(1), words.get(found.group(2))))),
                Note.class);
    }

    private static String state(String principal) {
        return TextFormat.escapeBytes(Stored.LastWill.newBuilder()
                .setCaller(Stored.Caller.newBuilder().setPrincipal(principal))
                .build()
                .toByteString());
    }

    private static String packed(String topic, String source) {
        Envelope message = new Envelope("id", topic, Bytes.EMPTY, "", 1, source, false, "", 0, Map.of(), Envelope.NEVER)
                .numbered(1);
        return "{"
                + TextFormat.printer()
                        .printToString(PackedCodec.encode(List.of(Packed.of(message)), 0)
                                .get(0)) + "}";
    }
}
