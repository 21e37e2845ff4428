package io.nexusd.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The releases in {@code scripts/releases}, oldest first. */
public enum Release {
    V0_1,
    V0_2,
    V0_3,
    V0_4,
    V0_5;

    public static Release last() {
        return values()[values().length - 1];
    }

    /** Returns a file that {@code scripts/nexusd-baseline} has built. */
    public Path file(String name) {
        return Baseline.file("../baseline-" + commit() + "/" + name);
    }

    public Path jar() {
        return file("nexusd.jar");
    }

    /** Returns a builder like that of {@link TestDaemon#onLoopback}, for a daemon of this release. */
    public TestDaemon.Builder onLoopback(String name) {
        return TestDaemon.onLoopback(name).command(Program.java("-jar", jar().toString()));
    }

    /** Copies sources of this release from the git history to the same relative paths in a directory, and returns that. */
    public Path extract(Path directory, String... paths) {
        Needs.BASELINE.require();
        Stream<String> command = Stream.of(
                "bash",
                "-o",
                "pipefail",
                "-c",
                "git archive \"$@\" | tar -x -C \"$0\"",
                directory.toString(),
                commit());
        ShellCommand.run(Stream.concat(command, Stream.of(paths)).toArray(String[]::new));
        return directory;
    }

    /** Returns a directory of the checkout, and a copy of it from this release unless they differ only in the version of NexusD. */
    public List<Path> withCurrent(Path sources, Path scratch) {
        return withCurrent(sources, sources, scratch);
    }

    /** The same for a directory that had another path in this release. */
    public List<Path> withCurrent(Path sources, Path formerPath, Path scratch) {
        if (Needs.BASELINE.unmet(sources.getFileName() + " of the last release").isPresent()) {
            return List.of(sources);
        }
        Path released = extract(scratch, formerPath.toString()).resolve(formerPath);
        List<String> diff = List.of(
                "diff",
                "-rq",
                "-I",
                "<version>0\\.[0-9]\\.0</version>",
                "-x",
                "*.md",
                "-x",
                "*.dockerignore",
                "-x",
                "target",
                sources.toString(),
                released.toString());
        return ShellCommand.attempt("", diff).exitCode() == 0 ? List.of(sources) : List.of(sources, released);
    }

    /** Returns whether the checkout has edited or deleted a file of this release that matches a pathspec of git. */
    public boolean isChanged(String pathspec) {
        Needs.BASELINE.require();
        List<String> diff =
                List.of("git", "diff", "--name-only", "--no-renames", "--diff-filter=a", commit(), "--", pathspec);
        return !ShellCommand.output(diff).isEmpty();
    }

    public String version() {
        return line()[0];
    }

    private String commit() {
        return line()[1];
    }

    private String[] line() {
        String version = name().substring(1).replace('_', '.') + ".";
        try {
            List<String> lines = Files.readAllLines(Path.of("scripts", "releases"));
            if (lines.size() != values().length) {
                throw new IllegalStateException("the enum Release needs a constant for each line of scripts/releases");
            }
            return lines.stream()
                    .filter(line -> line.startsWith(version))
                    .map(line -> line.split(" ", -1))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
