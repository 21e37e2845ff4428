package io.nexusd.core.jobs.operations;

import io.nexusd.proto.jobs.ErrorCount;
import io.nexusd.proto.jobs.JobProgress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts jobs by the kind of their error. Does no I/O. Not thread-safe. */
final class ErrorKinds {
    /** The jobs of further kinds are counted together. */
    static final int MAX_KINDS = 1000;

    /** The kind of a job without an error. */
    static final String NONE = "(no error)";

    private static final int MAX_CODE_POINTS = 200;

    /** A worker may report only the end of its output, so the heading of a traceback can be missing. */
    private static final Pattern TRACEBACK =
            Pattern.compile("(?m)^(Traceback \\(most recent call last\\):| +File \".*\", line \\d)");

    private static final String NAMED_CODE =
            "(?i:(?:http(?:/[\\d.]+)?|status|code|error|errno|signal|sqlstate|answered|returned))[ :=\"'(\\[]{0,3}\\d{1,5}\\b";
    private static final String STATUS_WITH_REASON = "\\b[45]\\d\\d(?= [A-Z])";
    private static final String UUID = "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final String HEX_ID = "0x\\p{XDigit}+|\\b\\p{XDigit}{8,}\\b";
    private static final Pattern NUMBER =
            Pattern.compile("(" + NAMED_CODE + "|" + STATUS_WITH_REASON + ")|" + UUID + "|" + HEX_ID + "|\\d+");

    private final Map<String, Long> jobsByKind = new HashMap<>();
    private long otherJobs;

    /** The line that names an error, with # for each id and each number that is no status code. */
    static String of(String error) {
        List<String> lines = error.lines().filter(line -> !line.isBlank()).toList();
        if (lines.isEmpty()) {
            return NONE;
        }
        String line = lines.get(TRACEBACK.matcher(error).find() ? lines.size() - 1 : 0);
        String kind = NUMBER.matcher(line.strip())
                .replaceAll(found -> found.group(1) == null ? "#" : Matcher.quoteReplacement(found.group()));
        return kind.codePointCount(0, kind.length()) <= MAX_CODE_POINTS
                ? kind
                : kind.substring(0, kind.offsetByCodePoints(0, MAX_CODE_POINTS)) + "…";
    }

    void add(String kind, long jobs) {
        if (jobsByKind.size() < MAX_KINDS || jobsByKind.containsKey(kind)) {
            jobsByKind.merge(kind, jobs, Long::sum);
        } else {
            otherJobs += jobs;
        }
    }

    /** Adds the counts of a node. */
    void add(JobProgress part) {
        part.getErrorsList().forEach(one -> add(one.getError(), one.getJobs()));
        otherJobs += part.getOtherErrors();
    }

    /** States the counts, the most frequent kind first. */
    void writeTo(JobProgress.Builder progress) {
        jobsByKind.entrySet().stream()
                .map(one -> ErrorCount.newBuilder()
                        .setError(one.getKey())
                        .setJobs(one.getValue())
                        .build())
                .sorted(Comparator.comparingLong(ErrorCount::getJobs).reversed().thenComparing(ErrorCount::getError))
                .forEach(progress::addErrors);
        progress.setOtherErrors(otherJobs);
    }
}
