package io.nexusd.config.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.Removal;
import io.nexusd.config.schema.ValueTypes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemovedSettingTest {
    private static final Key<String> MODE = Key.of("a.mode", ValueTypes.optionalText(4096), "", "");
    private static final KeyTable KEYS = KeyTable.of("a.yaml", List.of(MODE))
            .withRemovals(List.of(
                    Removal.ofKey("gone.size", "nothing needs it", "--size"),
                    Removal.ofKey("a.style", "rename it").into(MODE),
                    Removal.ofValue(MODE, "auto", "choose one").into(MODE, "fast"),
                    Removal.ofValue(MODE, "none", "leave it out")));

    private static ConfigLayer file(String text) {
        return YamlLayer.read(KEYS.withRemovedKeys(), text, "a.yaml").without(KEYS.removals());
    }

    @Test
    void shouldIgnoreARemovedKeyOfEverySourceWithAWarning() {
        KeyTable readable = KEYS.withRemovedKeys();
        List<ConfigLayer> layers = List.of(
                file("gone:\n  size: 5"),
                FlagLayer.read(readable, Map.of("--size", "5")).without(KEYS.removals()),
                EnvironmentLayer.read(readable, Map.of("NEXUSD_GONE_SIZE", "5")).without(KEYS.removals()));

        assertThat(layers).allSatisfy(layer -> {
            assertThat(layer.problems()).isEmpty();
            assertThat(layer.values()).isEmpty();
            assertThat(layer.warnings())
                    .map(Problem::rule)
                    .containsExactly("was removed and is ignored; nothing needs it");
        });
    }

    @Test
    void shouldPassAValueToTheSuccessorUnlessThatIsSet() {
        assertThat(file("a.style: slow").values().get(MODE).text()).isEqualTo("slow");
        assertThat(file("a.style: slow\na.mode: own").values().get(MODE).text()).isEqualTo("own");
    }

    @Test
    void shouldReplaceOrDropOnlyTheRemovedValues() {
        assertThat(file("a.mode: Auto").values().get(MODE).text()).isEqualTo("fast");
        assertThat(file("a.mode: auto").warnings())
                .map(Problem::toString)
                .containsExactly(
                        "a.mode: 'auto' (file a.yaml line 1): was removed and is read as a.mode: fast; choose one");
        assertThat(file("a.mode: none").values()).isEmpty();
        assertThat(file("a.mode: slow").warnings()).isEmpty();
    }
}
