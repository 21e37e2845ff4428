package io.nexusd.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The verdicts of a sample, in a file that outlasts a restart of the JVM. */
final class Results {
    static final int REQUIRED_PERCENT = 85;
    private final Path file;
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();

    Results(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split("\t", -1);
                verdicts.put(fields[1], Verdict.valueOf(fields[0]));
            }
        }
    }

    boolean has(String mutant) {
        return verdicts.containsKey(mutant);
    }

    void add(String mutant, Verdict verdict, String detail) throws IOException {
        verdicts.put(mutant, verdict);
        Files.writeString(
                file,
                verdict + "\t" + mutant + "\t" + detail + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
    /** Reports survivors and score, and returns whether it suffices. Equivalent mutants, given with their reasons, do not count. */
    boolean report(Map<String, String> equivalents, Consumer<String> out) {
        int killed = 0;
        int equivalent = 0;
        for (Map.Entry<String, Verdict> each : verdicts.entrySet()) {
            if (each.getValue().isKill()) {
                killed++;
            } else if (equivalents.containsKey(each.getKey())) {
                equivalent++;
                out.accept("EQUIVALENT " + each.getKey() + ": " + equivalents.get(each.getKey()));
            } else {
                out.accept(each.getValue() + " " + each.getKey());
            }
        }
        int counted = verdicts.size() - equivalent;
        out.accept(String.format(
                Locale.ROOT,
                "%d of %d killed (%.1f%%, required %d%%), and %d equivalent",
                killed,
                counted,
                100.0 * killed / counted,
                REQUIRED_PERCENT,
                equivalent));
        return killed > 0 && 100 * killed >= REQUIRED_PERCENT * counted;
    }
}
