package io.nexusd.bus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Compares the declared senders and receivers of each address of the bus with the compiled code, and docs/bus.md with the
 * declarations. A new address, sender or receiver makes this test fail until it is declared and the page is written again.
 */
class BusFlowTest {
    private static final Path PAGE = Path.of("docs", "bus.md");
    private static final String INTRODUCTION = """
            # The bus

            <!-- Generated: mvn -B test -Dtest=BusFlowTest -Dnexusd.bus.write=true -->

            Records are deeply immutable and passed by reference. A one-way address has any number of senders and receivers; a query is
            answered by one component. Calls in shared packages count for the component that makes them.

            Each address is a constant in [`io.nexusd.bus`](../src/main/java/io/nexusd/bus), whose comment states order and possible loss.
            `BusFlowTest` holds its `@Flow` declaration to the byte code, and this page to the declarations.

            | address | kind | from | to |
            |---|---|---|---|
            """;

    private final FlowCheck check = new FlowCheck(compiled(Bus.class), "io.nexusd");

    @Test
    void shouldDeclareTheSendersAndReceiversOfEveryAddress() {
        assertThat(check.rows())
                .as("addresses that were found")
                .contains(
                        "| `Links.BEACON_RECEIVED` | one way | mesh.discovery | mesh.dialer, mesh.gossip |",
                        "| `Membership.PEERS` | query | frontend.admin, frontend.grpc, mesh.link | mesh.gossip |");
        assertThat(check.differences()).isEmpty();
    }

    @Test
    void shouldHaveAPageWithEveryAddress() throws IOException {
        String page =
                INTRODUCTION + String.join("\n", check.rows().stream().sorted().toList()) + "\n";
        if (Boolean.getBoolean("nexusd.bus.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE)
                .as("run this test with -Dnexusd.bus.write=true to write it")
                .hasContent(page);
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
