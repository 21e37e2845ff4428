package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Removal;
import java.util.ArrayList;
import java.util.HashMap;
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

    /** The same source with each removed key or value turned into its successor or into nothing, and a warning for each. */
    ConfigLayer without(List<Removal> removals) {
        Map<Key<?>, RawValue> present = new HashMap<>(values);
        List<Problem> all = new ArrayList<>(warnings);
        for (Removal removal : removals) {
            RawValue raw = values.get(removal.key());
            if (raw != null && removal.matches(raw.text())) {
                present.remove(removal.key());
                String text = removal.replacement().orElse(raw.text());
                removal.successor()
                        .ifPresent(key -> present.putIfAbsent(
                                key, new RawValue(raw.name(), text, raw.source(), raw.place(), raw.sharedName())));
                all.add(new Problem(raw.name(), removal.value().orElse(""), raw.place(), removal.warning()));
            }
        }
        return new ConfigLayer(present, problems, all);
    }
}
