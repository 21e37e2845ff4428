package io.nexusd.sim.world;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.event.Level;

/** The faults of a simulation and the logs of its processes, in one sequence. */
public final class Journal {
    /** The source of what the script does. */
    public static final String SCRIPT = "*";

    private static final int REPORTED_LINES = 25;

    /**
     * One line.
     *
     * @param thrown the exception that was logged with it, or null
     */
    public record Line(long atNs, String source, Level level, String text, Throwable thrown) {
        @Override
        public String toString() {
            StringBuilder line = new StringBuilder(
                    String.format(Locale.ROOT, "%10.4f %-8s %-5s %s", atNs / 1e9, source, level, text));
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                line.append("\n  ").append(cause);
                List.of(cause.getStackTrace()).stream()
                        .limit(12)
                        .forEach(frame -> line.append("\n    at ").append(frame));
            }
            return line.toString();
        }
    }

    private final World world;
    private final List<Line> lines = new ArrayList<>();

    Journal(World world) {
        this.world = world;
    }

    public void add(String source, String text) {
        lines.add(new Line(world.nowNs(), source, Level.INFO, text, null));
    }

    void log(Level level, String text, Throwable thrown) {
        lines.add(new Line(
                world.nowNs(), world.running == null ? SCRIPT : world.running.host.name(), level, text, thrown));
    }

    public List<Line> lines() {
        return lines;
    }

    String report(String name) {
        Path file = Path.of("target", "simulation", name + ".log");
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, lines.stream().map(Line::toString).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> chief = lines.stream()
                .filter(line -> line.source.equals(SCRIPT) || line.level == Level.ERROR)
                .map(Line::toString)
                .toList();
        return "all events in " + file + "\n"
                + String.join("\n", chief.subList(Math.max(0, chief.size() - REPORTED_LINES), chief.size()));
    }
}
