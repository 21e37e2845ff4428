package io.nexusd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.cli.shell.Cli;
import io.nexusd.codec.Amounts;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

class AmountsTest {
    @Test
    void shouldKeepTheMeaningOfPlainNumbers() {
        assertThat(Stream.of("1500", "-1", "10s", "1.5h").map(new Amounts.Millis()::convert))
                .containsExactly(1500L, -1L, 10_000L, 5_400_000L);
        assertThat(Stream.of("0.5", "500ms", "2m").map(new Amounts.Seconds()::convert))
                .containsExactly(0.5, 0.5, 120.0);
        assertThat(Stream.of("90", "90d", "36h").map(new Amounts.Days()::convert))
                .containsExactly(90, 90, 2);
        assertThat(Stream.of("256", "64K").map(new Amounts.Bytes()::convert)).containsExactly(256, 65_536);
    }

    @Test
    void shouldNameTheValueAndTheRule() {
        assertThatThrownBy(() -> new Amounts.Millis().convert("soon")).hasMessageContainingAll("'soon'", "30s");
        assertThatThrownBy(() -> new Amounts.IntMillis().convert("30d")).hasMessageContainingAll("'30d'", "at most");
        assertThatThrownBy(() -> new Amounts.Bytes().convert("1.5G")).hasMessageContainingAll("'1.5G'", "64K");
    }

    @Test
    void shouldLetEveryTimeOfTheCommandsHaveAUnit() {
        assertThat(arguments(Cli.commandLine()))
                .filteredOn(argument -> String.join(" ", argument.description()).contains("millisecond"))
                .hasSizeGreaterThan(8)
                .allMatch(argument -> argument.converters().length == 1);
    }

    private static Stream<ArgSpec> arguments(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().args().stream(),
                command.getSubcommands().values().stream().flatMap(AmountsTest::arguments));
    }
}
