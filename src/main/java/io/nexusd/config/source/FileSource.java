package io.nexusd.config.source;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.source.Snapshot.TextFile;
import io.nexusd.model.TextFiles;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.FilePermissions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Locates and reads the configuration files, at the start and at each reload. Reading blocks and uses at most a few megabytes.
 *
 * @param keys the keys of the program that reads them
 * @param named the path the user has set, null for the default locations
 * @param namedBy where the user has set it, such as {@code flag --config}
 * @param defaults the default locations, the first existing one of which is used
 */
public record FileSource(KeyTable keys, String named, String namedBy, List<Path> defaults, Path workingDir) {
    /** The limit for one file. All keys with a thousand peers take far less. */
    static final int MAX_BYTES = 1 << 20;

    /** The limit for all files of a directory. */
    private static final int MAX_DIRECTORY_BYTES = 4 * MAX_BYTES;

    private static final int MAX_ENTRIES = 10_000;
    private static final Path SYSTEM_DIRECTORY = Path.of("/etc/nexusd");

    public static FileSource named(KeyTable keys, String path, String by, Path workingDir) {
        return new FileSource(keys, path, by, List.of(), workingDir);
    }

    public static FileSource atDefaultLocations(KeyTable keys, Path workingDir) {
        List<Path> directories = List.of(workingDir.resolve("conf"), SYSTEM_DIRECTORY);
        return new FileSource(
                keys,
                null,
                "",
                directories.stream()
                        .map(directory -> directory.resolve(keys.fileName()))
                        .toList(),
                workingDir);
    }

    /** A source without files, which ignores the default locations. */
    public static FileSource none() {
        return new FileSource(Keys.TABLE, null, "", List.of(), Path.of(""));
    }

    /** Reads the files. Failures are reported as problems of the snapshot. */
    public Snapshot read() {
        if (named == null) {
            for (Path path : defaults) {
                if (Files.exists(path)) {
                    return read(path.toAbsolutePath().normalize());
                }
            }
            return Snapshot.none();
        }
        if (UndecodableText.isIn(named)) {
            return Snapshot.failed(problem(named, UndecodableText.PATH_RULE));
        }
        Path path;
        try {
            path = workingDir.resolve(named).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            return Snapshot.failed(problem(named, "is not a path; name a YAML file or a directory"));
        }
        if (named.isBlank() || !Files.exists(path)) {
            return Snapshot.failed(problem(
                    path.toString(),
                    "does not exist; name a YAML file, or a directory with " + keys.fileName() + " or a file per key"));
        }
        return read(path);
    }

    /** Reads a file that the value of a key names. Relative paths begin at the working directory. */
    public NamedFile readNamed(String name) {
        try {
            Path path = workingDir.resolve(name).toAbsolutePath().normalize();
            if (!Files.exists(path)) {
                return new NamedFile("", NamedFile.MISSING, false);
            }
            return new NamedFile(CredentialFiles.decode(bytes(path)), "", FilePermissions.isReadableByOthers(path));
        } catch (IOException e) {
            return new NamedFile("", e.getMessage(), false);
        } catch (InvalidPathException e) {
            return new NamedFile("", "is not a path", false);
        } catch (Unreadable e) {
            return new NamedFile("", e.rule, false);
        }
    }

    private Snapshot read(Path path) {
        try {
            return Files.isDirectory(path) ? readDirectory(path) : readFile(path);
        } catch (Unreadable e) {
            return Snapshot.failed(problem(e.path.toString(), e.rule));
        }
    }

    private Snapshot readFile(Path path) throws Unreadable {
        return new Snapshot(path.toString(), List.of(text(path)), List.of(), List.of());
    }

    private Snapshot readDirectory(Path directory) throws Unreadable {
        List<TextFile> yaml = new ArrayList<>();
        List<TextFile> values = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        long characters = 0;
        for (Path path : entries(directory)) {
            String name = path.getFileName().toString();
            if (name.equals(keys.fileName())) {
                yaml.add(text(path));
            } else if (name.endsWith(".yaml") || name.endsWith(".yml")) {
                problems.add(problem(
                        path.toString(), "is ignored; in a directory the YAML file must be named " + keys.fileName()));
            } else if (EnvironmentLayer.isName(keys, name)) {
                values.add(text(path));
                characters += values.get(values.size() - 1).text().length();
            } else if (keys.byPath().containsKey(name)) {
                problems.add(problem(
                        path.toString(),
                        "is ignored; a file with the value of a key must have the name of its environment variable, "
                                + keys.byPath().get(name).environmentName()));
            }
            if (characters > MAX_DIRECTORY_BYTES) {
                throw new Unreadable(directory, "has files of more than " + MAX_DIRECTORY_BYTES + " bytes in total");
            }
        }
        if (yaml.isEmpty() && values.isEmpty() && problems.isEmpty()) {
            problems.add(problem(
                    directory.toString(),
                    "has neither " + keys.fileName()
                            + " nor a file with the name of an environment variable, such as NEXUSD_MESH_PORT"));
        }
        return new Snapshot(directory.toString(), yaml, values, problems);
    }

    /** Lists the files except hidden ones, such as the {@code ..data} of a mounted ConfigMap and temporary files of editors. */
    private static List<Path> entries(Path directory) throws Unreadable {
        try (Stream<Path> all = Files.list(directory)) {
            return all.limit(MAX_ENTRIES)
                    .filter(path -> !path.getFileName().toString().startsWith("."))
                    .filter(path -> !Files.isDirectory(path))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new Unreadable(directory, "cannot be listed (" + reason(e) + ")");
        }
    }

    private static byte[] bytes(Path path) throws Unreadable {
        // Reading a pipe or device could block forever.
        if (!Files.isRegularFile(path)) {
            throw new Unreadable(path, "is not a regular file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new Unreadable(path, "cannot be read (" + reason(e) + ")");
        }
        if (bytes.length > MAX_BYTES) {
            throw new Unreadable(path, "is larger than " + MAX_BYTES + " bytes, the limit for a configuration file");
        }
        return bytes;
    }

    private static TextFile text(Path path) throws Unreadable {
        byte[] bytes = bytes(path);
        try {
            return new TextFile(path.toString(), path.getFileName().toString(), TextFiles.decode(bytes));
        } catch (CharacterCodingException e) {
            throw new Unreadable(path, "is not UTF-8 text");
        }
    }

    private static String reason(Exception e) {
        return e instanceof AccessDeniedException
                ? "permission denied"
                : e.getClass().getSimpleName();
    }

    private Problem problem(String path, String rule) {
        return new Problem("configuration", path, namedBy, rule);
    }

    private static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1L;
        private final transient Path path;
        private final String rule;

        Unreadable(Path path, String rule) {
            super(rule);
            this.path = path;
            this.rule = rule;
        }
    }
}
