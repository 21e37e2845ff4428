package io.nexusd.config;

import static io.nexusd.config.Samples.load;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.LoadResult.ShowAndExit;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.model.Version;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {
    @TempDir
    Path dir;

    private ShowAndExit show(Map<String, String> environment, String... args) {
        return (ShowAndExit) ConfigLoader.parse(args, environment, dir);
    }

    @Test
    void shouldDescribeEveryFlagAndKeyInHelp() {
        ShowAndExit help = show(Map.of("APP_PORT", "broken"), "--mesh-port", "broken", "--help-all");
        assertThat(help.exitCode()).isZero();
        assertThat(help.stderr()).isEmpty();
        String words = help.stdout().replaceAll("\\s+", " ");
        for (Key<?> key : Keys.ALL) {
            assertThat(words).contains(key.environmentName()).contains("Default: " + key.shownDefault());
            key.flags().forEach(flag -> assertThat(words).containsPattern(flag + "(=|\\[=)"));
        }
        assertThat(words).contains("--config", "--check-config", "--version").doesNotContain("%");
    }

    @Test
    void shouldFitTheCommandsAndTheUsualFlagsOnAScreen() {
        ShowAndExit help = show(Map.of(), "--help");
        List<String> lines = help.stdout().lines().toList();
        assertThat(lines).hasSizeLessThan(24).allMatch(line -> line.length() < 80);
        assertThat(lines.subList(1, 10))
                .map(line -> line.strip().split(" ", 2)[0])
                .containsExactly("cli", "demo", "bench", "certs", "token", "acl", "backup", "restore", "data");
        assertThat(Pattern.compile("--[a-z-]+").matcher(help.stdout()).results().map(MatchResult::group))
                .contains("--help-all", "--data-dir", "--role")
                .isSubsetOf(Flags.spec().optionsMap().keySet());
        assertThat(show(Map.of(), "-h")).isEqualTo(help);
    }

    @Test
    void shouldNameWhatAWrongWordMayHaveMeant() {
        assertThat(show(Map.of(), "backups").stderr()).contains("did you mean 'backup'?");
        assertThat(show(Map.of(), "--name", "a", "demo").stderr()).contains("must be the first argument");
        assertThat(show(Map.of(), "--node-role", "sidecar").stderr()).contains("did you mean '--role'?");
        assertThat(show(Map.of(), "--jobs-min-copies", "2").stderr())
                .contains("set jobs.min-copies in the file, or the variable NEXUSD_JOBS_MIN_COPIES");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "--config /etc/nexusd", "--config \"\"", "--config -x", "--config --check-config", "--config"
            })
    void shouldParseShortCommandLinesLikeAllOthers(String line) {
        String[] words =
                line.isEmpty() ? new String[0] : line.replace("\"\"", "").split(" ", -1);
        assertThat(Flags.parse(words)).isEqualTo(Flags.parseAny(words));
    }

    @Test
    void shouldParsePairsOfFlagAndValueLikeAllOtherCommandLines() {
        for (String flag : Flags.spec().optionsMap().keySet()) {
            for (String value : List.of("x", "", "a,b", "a=b", "\"a b\"", "@file", "${HOME}", "-1")) {
                String[] words = {"--peers", "one:1", flag, value, "--name", "n"};

                assertThat(Flags.parse(words)).as("%s '%s'", flag, value).isEqualTo(Flags.parseAny(words));
            }
        }
    }

    @Test
    void shouldPrintTheVersion() {
        assertThat(show(Map.of(), "--version")).isEqualTo(new ShowAndExit(0, "nexusd " + Version.current() + "\n", ""));
    }

    @Test
    void shouldReturnChangedKeys() {
        EffectiveConfig plain = load(dir, Map.of());
        Map<String, String> every = new HashMap<>();
        Keys.ALL.forEach(key -> every.put(key.environmentName(), Samples.first(key)));
        assertThat(plain.changedKeys(load(dir, every))).isEqualTo(Keys.ALL);
        assertThat(plain.changedKeys(load(dir, Map.of(), "--mesh-port=1"))).isEqualTo(List.of(Keys.MESH_PORT));
        assertThat(plain.changedKeys(load(dir, Map.of(), "--mesh-port=5671"))).isEmpty();
    }
}
