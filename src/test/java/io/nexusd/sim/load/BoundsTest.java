package io.nexusd.sim.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists the bounds of the code for jobs, so that no new bound stays out of the reach of random runs unnoticed. */
class BoundsTest {
    /** A backlog cannot exceed these. They count nodes, groups, calls or characters, are floors, or divide a backlog into parts. */
    private static final List<String> NOT_SCALED = List.of(
            "jobs/dispatch/Pollers.POLL_BYTES",
            "jobs/groups/GroupIndex.CACHED_TOPICS",
            "jobs/groups/GroupTable.MAX_GROUPS",
            "jobs/groups/Pauses.MAX_ENTRIES",
            "jobs/groups/Rosters.MAX_NODES",
            "jobs/groups/Workers.WORKER_BYTES",
            "jobs/intake/LastSubmissions.MAX_RANGES",
            "jobs/operations/ErrorKinds.MAX_CODE_POINTS",
            "jobs/operations/ErrorKinds.MAX_KINDS",
            "jobs/operations/GroupCensus.MAX_OPEN",
            "jobs/operations/IdRanges.RANGE_BYTES",
            "jobs/operations/TargetLookups.MAX_SEARCHES",
            "jobs/replication/IdStore.PAGE",
            "jobs/replication/ReplicaChoice.QUICK_BYTES",
            "jobs/segment/Segment.JOBS",
            "jobs/segment/SegmentRows.ROWS_OF_SEGMENT",
            "jobs/service/JobMeters.MAX_GROUPS",
            "jobs/store/ErrorTexts.MIN_LIMIT_BYTES",
            "jobs/store/Job.NOTE_ERROR_CHARS",
            "jobs/tracking/Answers.MAX_WAITING",
            "jobs/tracking/LostServers.MAX_NAMES",
            "jobs/tracking/Watchers.MAX_WATCHERS",
            "jobs/tracking/Watches.MAX_JOBS",
            "retained/RetainedTombstones.BYTES",
            "retained/RetainedTombstones.MAX_TOMBSTONES");

    /** A random run exceeds a smaller constant as it is. */
    private static final long SMALL = 128;

    /** An estimate of the memory of one object is at most this. */
    private static final long OBJECT_BYTES = 1024;

    /** Times, ratios, and numbers that are part of a format. */
    private static final Pattern NO_BOUND = Pattern.compile(
            ".*_(NS|MS|DIVISOR)|.*_NS_PER_.*|MAX_NUMBER|OUT_OF_SEQUENCE|END|MARK|CANCELLED|FNV_PRIME|HASH_MULTIPLIER|NONE|NEVER|UNCOUNTED");

    @Test
    void shouldListEveryLargeConstant() throws IOException {
        List<String> found = new ArrayList<>();
        for (String type : classes()) {
            Bounds.constantsOf(Bounds.CORE + type).forEach((name, value) -> {
                if (value instanceof Number number
                        && number.longValue() > (name.endsWith("_BYTES") ? OBJECT_BYTES : SMALL)
                        && !NO_BOUND.matcher(name).matches()) {
                    found.add(type + "." + name);
                }
            });
        }
        assertThat(found)
                .as("add a bound that a backlog can exceed to Bounds.SCALED, and any other to NOT_SCALED")
                .containsExactlyInAnyOrderElementsOf(Stream.concat(Bounds.SCALED.stream(), NOT_SCALED.stream())
                        .toList());
    }

    /** The rewriter recognizes a bound by its value. */
    @Test
    void shouldScaleNoOtherConstant() throws IOException {
        for (String type : classes()) {
            List<Object> scaled = Bounds.valuesIn(Bounds.CORE + type);
            for (Map.Entry<String, Object> constant :
                    Bounds.constantsOf(Bounds.CORE + type).entrySet()) {
                assertThat(scaled.contains(constant.getValue()))
                        .as("%s of %s is scaled", constant, type)
                        .isEqualTo(Bounds.SCALED.contains(type + "." + constant.getKey()));
            }
        }
    }

    private static List<String> classes() throws IOException {
        Path core = Path.of("src/main/java", Bounds.CORE);
        try (Stream<Path> files = Files.walk(core.resolve("jobs"))) {
            return Stream.concat(
                            files.map(file -> core.relativize(file).toString().replace('\\', '/'))
                                    .filter(name -> name.endsWith(".java") && !name.contains("package-info"))
                                    // Random runs have no older nodes.
                                    .filter(name -> !name.startsWith("jobs/format1/"))
                                    .map(name -> name.substring(0, name.indexOf('.'))),
                            Stream.of("cluster/Standby", "cluster/Transfer", "retained/RetainedTombstones"))
                    .toList();
        }
    }
}
