package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Other pages link to the page of limits instead of repeating a default, so its figures must be those of the keys. */
class LimitsPageTest {
    private static final Pattern VALUE_AND_KEY = Pattern.compile("(?m)\\| ([^|]+) \\| `([a-z]+\\.[a-z.-]+)` \\|$");

    @Test
    void shouldStateTheDefaultOfEachKeyThatItLists() throws IOException {
        List<MatchResult> rows = VALUE_AND_KEY
                .matcher(Files.readString(Path.of("docs/reference/limits.md")))
                .results()
                .toList();
        assertThat(rows).hasSizeGreaterThan(25);
        for (MatchResult row : rows) {
            Key<?> key = Keys.ALL.stream()
                    .filter(known -> known.path().equals(row.group(2)))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("there is no key " + row.group(2)));
            String stated = row.group(1).replace("min", "m").replaceAll("[ ,]", "");
            assertThat(key.type().parse(stated))
                    .as(key.path())
                    .isEqualTo(key.type().parse(key.defaultText()));
        }
    }
}
