package io.nexusd.bus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the declared senders and receivers of each address of the bus with the compiled code, and docs/internals/bus.md with the
 * declarations. A new address, sender or receiver makes this test fail until it is declared and the page is written again.
 */
class BusFlowTest {
    private static final Path PAGE = Path.of("docs/internals/bus.md");
    private static final String INTRODUCTION = """
            # The bus

            <!-- Generated: mvn -B test -Dtest=BusFlowTest -Dnexusd.bus.write=true -->

            Records are deeply immutable and passed by reference. A one-way address has any number of senders and receivers; a query is
            answered by one component. Calls in shared packages count for the component that makes them.

            Each address is a constant in [`io.nexusd.bus`](../../src/main/java/io/nexusd/bus), whose comment states order and possible loss.
            `BusFlowTest` holds its `@Flow` declaration to the byte code, and this page to the declarations.

            | from | to | one way | queries |
            |---|---|---|---|
            """;

    private final FlowCheck check = new FlowCheck(compiled(Bus.class), "io.nexusd");

    @Test
    void shouldDeclareTheSendersAndReceiversOfEveryAddress() {
        assertThat(check.rows())
                .as("addresses that were found")
                .contains(
                        "| `Links.BEACON_RECEIVED` | one way | mesh.discovery | mesh.dialer |",
                        "| `Membership.PEERS` | query | frontend.admin, frontend.grpc, mesh.link | mesh.gossip |");
        assertThat(check.differences()).isEmpty();
    }

    @Test
    void shouldHaveAPageWithEveryAddress() throws IOException {
        String page = INTRODUCTION + table();
        if (Boolean.getBoolean("nexusd.bus.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE)
                .as("run this test with -Dnexusd.bus.write=true to write it")
                .hasContent(page);
    }

    /** One row for the addresses that have the same senders and receivers. */
    private String table() {
        Map<String, List<List<String>>> byEnds = check.rows().stream()
                .sorted()
                .map(row -> List.of(row.substring(2).split(" \\| ?", -1)))
                .collect(Collectors.groupingBy(
                        cells -> cells.get(2) + " | " + cells.get(3), TreeMap::new, Collectors.toList()));
        StringBuilder table = new StringBuilder();
        byEnds.forEach((ends, rows) -> table.append(
                ("| " + ends + " | " + addresses(rows, "one way") + " | " + addresses(rows, "query") + " |\n")
                        .replace("  ", " ")));
        return table.toString();
    }

    private static String addresses(List<List<String>> rows, String kind) {
        return rows.stream()
                .filter(cells -> cells.get(1).equals(kind))
                .map(cells -> cells.get(0))
                .collect(Collectors.joining(", "));
    }

    /** The directory of compiled classes from which a class was loaded. */
    static Path compiled(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
