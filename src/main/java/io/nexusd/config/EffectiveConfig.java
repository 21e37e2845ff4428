package io.nexusd.config;

import io.nexusd.config.keys.DataKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.config.keys.SettingsFactory;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Values;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.NamedFile;
import io.nexusd.config.source.Snapshot;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.ConfigEntry;
import io.nexusd.security.SecuritySettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A valid configuration: the value and the source of every key. Immutable. */
public final class EffectiveConfig {
    private final ConfigSources sources;
    private final Values values;
    private final Settings settings;
    private final SecuritySettings security;
    private final Map<String, NamedFile> namedFiles;
    private final Optional<String> file;
    private final boolean emptyFile;
    private final String digest;
    private final List<String> namedPaths;

    private EffectiveConfig(ConfigSources sources, Values values, Snapshot files, SecuritySettings security) {
        this.security = security;
        namedFiles = files.named();
        this.sources = sources;
        this.values = values;
        file = files.used();
        emptyFile = files.isEmpty();
        settings = SettingsFactory.from(values);
        digest = values.digest();
        namedPaths = SecurityKeys.paths(values);
    }

    static EffectiveConfig of(ConfigSources sources, Values values, Snapshot files, SecuritySettings security) {
        return new EffectiveConfig(sources, values, files, security);
    }

    /** Returns the content of the files of certificates, keys, tokens and access rules. */
    public SecuritySettings security() {
        return security;
    }

    public Settings settings() {
        return settings;
    }

    /** Returns the path of the configuration file or directory, if there is one. */
    public Optional<String> file() {
        return file;
    }

    /** True if the configuration was read from an empty file. */
    boolean hasEmptyFile() {
        return emptyFile;
    }

    /** Returns the SHA-256 of all keys and values in hexadecimal. It does not depend on the sources. */
    public String digest() {
        return digest;
    }

    /** Returns all keys with their values and sources, in the order of the documentation. Secrets are hidden. */
    public List<ConfigEntry> entries() {
        return values.entries();
    }

    /** Returns the keys whose values differ from those of another configuration. */
    List<Key<?>> changedKeys(EffectiveConfig other) {
        return other.values.changedFrom(values);
    }

    /** Returns the keys that name the same file as in another configuration, where its content differs. */
    List<Key<?>> changedFiles(EffectiveConfig other) {
        List<Key<?>> changed = new ArrayList<>();
        for (Key<String> key : SecurityKeys.FILES) {
            String path = values.get(key);
            if (path.equals(other.values.get(key))
                    && !Objects.equals(namedFiles.get(path), other.namedFiles.get(path))) {
                changed.add(key);
            }
        }
        if (values.get(SecurityKeys.JWT_ISSUERS).equals(other.values.get(SecurityKeys.JWT_ISSUERS))
                && SecurityKeys.pathsOfIssuers(values).stream()
                        .anyMatch(path -> !Objects.equals(namedFiles.get(path), other.namedFiles.get(path)))) {
            changed.add(SecurityKeys.JWT_ISSUERS);
        }
        return changed;
    }

    /** Returns the paths of the files of certificates, keys, tokens and access rules. */
    public List<String> namedPaths() {
        return namedPaths;
    }

    /** Returns the content of the file that the value of a key names; empty if it names none. */
    Optional<String> fileContent(Key<?> key) {
        return SecurityKeys.FILES.contains(key)
                ? Optional.ofNullable(namedFiles.get(value(key).text())).map(NamedFile::text)
                : Optional.empty();
    }

    /** Returns whether a key has its default value, set or not. */
    boolean isDefault(Key<?> key) {
        return value(key).text().equals(defaultText(key));
    }

    private static <T> String defaultText(Key<T> key) {
        return key.type().parse(key.defaultText()).value().map(key.type()::text).orElse("");
    }

    /** True if {@code admin.port} is not set. The daemon then starts even if the default port is in use. */
    public boolean isAdminPortDefault() {
        return !DerivedDefaults.isSet(value(Keys.ADMIN_PORT));
    }

    /** True if {@code mesh.bind} is not set. */
    public boolean isMeshBindDefault() {
        return !DerivedDefaults.isSet(value(Keys.MESH_BIND));
    }

    /** True if {@code data.dir} is not set. */
    public boolean isDataDirDefault() {
        return !DerivedDefaults.isSet(value(DataKeys.DIR));
    }

    public ConfigSources sources() {
        return sources;
    }

    /** Returns the value for output, hidden if it is secret. */
    String shown(Key<?> key) {
        return values.shown(key);
    }

    public Value<?> value(Key<?> key) {
        return values.find(key).orElseThrow();
    }
}
