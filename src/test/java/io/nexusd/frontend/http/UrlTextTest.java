package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.codec.GrpcStatusException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlTextTest {
    @ParameterizedTest
    @CsvSource({
        "sensors/k1/temp,sensors/k1/temp",
        "sensors%2Fk1%2ftemp,sensors/k1/temp",
        "a%20b+c,a b+c",
        "%C3%BC/%E2%82%AC,ü/€",
        "%25,%",
    })
    void shouldDecodePaths(String text, String decoded) {
        assertThat(UrlText.decode(text)).isEqualTo(decoded);
    }

    @Test
    void shouldDecodeUtf8WithoutPercentSigns() {
        String asReceived = new String("ü/€".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertThat(UrlText.decode(asReceived)).isEqualTo("ü/€");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "%2", "a%zz", "%-1", "%C3", "%FF", "%C0%AF"})
    void shouldRefuseInvalidEncodings(String text) {
        assertThatThrownBy(() -> UrlText.decode(text))
                .isInstanceOf(GrpcStatusException.class)
                .hasMessageContaining(text);
    }

    @ParameterizedTest
    @CsvSource({
        "sensors/+/temp,sensors/+/temp",
        "+,+",
        "+/a/%23,+/a/#",
        "+/+,+/+",
        "living+room/temp,living room/temp",
        "a%2Bb,a+b",
    })
    void shouldTakeAPlusThatIsAWholeLevelForTheWildcard(String value, String filter) {
        assertThat(UrlText.parameters("filter=" + value, Set.of("filter")).get("filter"))
                .containsExactly(filter);
    }

    @Test
    void shouldCollectValuesAndNameUnknownParameters() {
        Parameters parameters = Parameters.of("filter=a&filter=b&retained=true", Set.of("filter", "retained"));
        assertThat(parameters.all("filter")).isEqualTo(List.of("a", "b"));
        assertThat(parameters.flag("retained")).isTrue();
        assertThatThrownBy(() -> parameters.text("filter")).hasMessageContaining("filter must be given once");
        assertThatThrownBy(() -> Parameters.of("filters=a", Set.of("filter", "retained")))
                .hasMessage("the parameter 'filters' is unknown; there are filter, retained");
        assertThatThrownBy(
                        () -> Parameters.of("retained=yes", Set.of("retained")).flag("retained"))
                .hasMessage("retained must be true or false, not 'yes'");
        assertThatThrownBy(() -> Parameters.of("n=-1", Set.of("n")).number("n")).hasMessageContaining("'-1'");
        assertThat(Parameters.of(null, Set.of()).values()).isEmpty();
    }
}
