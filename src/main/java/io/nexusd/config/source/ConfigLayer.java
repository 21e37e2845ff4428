package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import java.util.List;
import java.util.Map;

/**
 * The unparsed values of one source.
 *
 * @param problems errors of the source itself, such as syntax errors and unknown keys
 * @param warnings entries that are ignored
 */
record ConfigLayer(Map<Key<?>, RawValue> values, List<Problem> problems, List<Problem> warnings) {
    ConfigLayer {
        values = Map.copyOf(values);
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    ConfigLayer(Map<Key<?>, RawValue> values, List<Problem> problems) {
        this(values, problems, List.of());
    }
}
