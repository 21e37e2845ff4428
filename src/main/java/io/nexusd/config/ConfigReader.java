package io.nexusd.config;

import io.nexusd.config.source.ConfigSources;
import io.nexusd.config.source.NamedFile;
import io.nexusd.config.source.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the configuration files, and the files of certificates, keys, tokens and access rules that they name. Reading blocks. Not
 * thread-safe: one reading follows another.
 */
final class ConfigReader {
    private final ConfigSources sources;
    private Snapshot lastFiles;
    /** The files that the last configuration names. */
    private List<String> paths = List.of();

    ConfigReader(ConfigSources sources) {
        this.sources = sources;
    }

    /** Reads all files. Failures are reported as problems. */
    Snapshot read() {
        return read(List.of());
    }

    /** Also reads the files in force, which an invalid configuration may no longer name. */
    Snapshot read(List<String> inForce) {
        Snapshot files = sources.files().read();
        if (!files.equals(lastFiles)) {
            lastFiles = files;
            paths = Evaluation.namedFiles(sources, files);
        }
        if (paths.isEmpty() && inForce.isEmpty()) {
            return files;
        }
        Map<String, NamedFile> named = new TreeMap<>();
        paths.forEach(path -> named.put(path, sources.files().readNamed(path)));
        inForce.forEach(path -> named.computeIfAbsent(path, sources.files()::readNamed));
        return files.with(named);
    }
}
