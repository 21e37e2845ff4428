package io.nexusd.config;

import io.nexusd.bus.Configuration.NotApplied;
import io.nexusd.config.keys.DataKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SettingsFactory;
import io.nexusd.config.schema.Key;
import io.nexusd.model.Settings;
import java.util.List;

/**
 * The keys that keep their values until the next start. No component may see a new value: a server without a data
 * directory would otherwise confirm jobs as soon as its file names one.
 *
 * @param started the configuration with which the node has started
 */
record RestartKeys(EffectiveConfig started) {
    private static final List<Key<?>> KEYS = List.of(DataKeys.DIR, Keys.NODE_ROLE, Keys.NODE_PLACEMENT);

    /** Returns the settings that the running node has under a later configuration. */
    Settings inForce(EffectiveConfig wanted) {
        return SettingsFactory.from(
                key -> (KEYS.contains(key) ? started : wanted).value(key).value());
    }

    /** Returns a report for each such key among the changed keys. It has no problem if the change was undone. */
    List<NotApplied> reports(List<Key<?>> changed, EffectiveConfig wanted) {
        return changed.stream()
                .filter(KEYS::contains)
                .map(key -> new NotApplied(key.path(), problem(key, wanted.shown(key)), false))
                .toList();
    }

    private String problem(Key<?> key, String wanted) {
        String inUse = started.shown(key);
        return wanted.equals(inUse)
                ? ""
                : key.path() + ": '" + wanted + "' takes effect at the next start; until then it is "
                        + (inUse.isEmpty() ? "empty" : "'" + inUse + "'");
    }
}
