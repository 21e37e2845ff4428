package io.nexusd.config.keys;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.model.Settings;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Builds the {@link Settings} from valid values. A key belongs to the component that has its path as name: {@code app.tls.client-ca} is
 * {@code settings.app().tls().clientCa()}.
 */
public final class SettingsFactory {
    /** The components whose keys end in a keyword of Java. */
    private static final Map<String, String> RENAMED = Map.of("staticPeers", "static", "networkInterface", "interface");

    private SettingsFactory() {}

    public static Settings from(Values values) {
        return from(key -> values.get(key));
    }

    /** Builds the settings from the value of each key. */
    public static Settings from(Function<Key<?>, Object> valueOf) {
        return (Settings) section(Settings.class, "", valueOf);
    }

    /** Returns keys in the order of their components; each must have one, and each component a key. */
    static List<Key<?>> ordered(List<Key<?>> keys) {
        Map<String, Key<?>> remaining = new HashMap<>();
        for (Key<?> key : keys) {
            if (remaining.put(key.path(), key) != null) {
                throw new IllegalStateException("the key " + key.path() + " is declared twice");
            }
        }
        List<Key<?>> ordered = new ArrayList<>();
        collect(Settings.class, "", remaining, ordered);
        if (!remaining.isEmpty()) {
            throw new IllegalStateException("Settings has no component for " + remaining.keySet() + "; add one");
        }
        return List.copyOf(ordered);
    }

    private static void collect(Class<?> section, String prefix, Map<String, Key<?>> remaining, List<Key<?>> ordered) {
        for (RecordComponent component : section.getRecordComponents()) {
            String path = path(prefix, component);
            if (component.getType().isRecord()) {
                collect(component.getType(), path + ".", remaining, ordered);
            } else if (remaining.containsKey(path)) {
                ordered.add(remaining.remove(path));
            } else {
                throw new IllegalStateException("Settings has a component for " + path + "; declare that key");
            }
        }
    }

    private static Object section(Class<?> section, String prefix, Function<Key<?>, Object> valueOf) {
        RecordComponent[] components = section.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String path = path(prefix, components[i]);
            types[i] = components[i].getType();
            values[i] = types[i].isRecord()
                    ? section(types[i], path + ".", valueOf)
                    : valueOf.apply(Keys.BY_PATH.get(path));
        }
        try {
            return section.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new IllegalStateException("the types of the keys " + prefix + "* must be those of " + section, e);
        }
    }

    private static String path(String prefix, RecordComponent component) {
        String name = RENAMED.getOrDefault(component.getName(), component.getName());
        StringBuilder path = new StringBuilder(prefix);
        for (int i = 0; i < name.length(); i++) {
            if (Character.isUpperCase(name.charAt(i))) {
                path.append('-');
            }
            path.append(Character.toLowerCase(name.charAt(i)));
        }
        return path.toString();
    }
}
