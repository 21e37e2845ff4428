package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.Units.ONE_TIB;
import static io.nexusd.config.schema.Units.TEN_YEARS;
import static io.nexusd.config.schema.ValueTypes.longInteger;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.config.schema.Values;
import io.nexusd.config.source.Problem;
import io.nexusd.model.FilterHint;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The configuration keys of acknowledged groups. */
public final class JobKeys {

    static final Key<Long> BACKLOG_BYTES = Key.of(
                    "jobs.backlog-bytes",
                    longInteger(1024, ONE_TIB),
                    "config, core.routing",
                    "Memory for the open jobs that this node owns; at most a third of the memory limit. With a data directory, further jobs wait on disk.")
            .defaultsTo(64 * MIB)
            .in("bytes");

    static final Key<Boolean> STANDBY = Key.of(
                    "jobs.standby",
                    ValueTypes.trueOrFalse(),
                    "core.routing",
                    "Whether another node gets a copy of each job before its publish is confirmed.")
            .defaultsTo(true);

    static final Key<Integer> MIN_COPIES = Key.of(
                    "jobs.min-copies",
                    ValueTypes.integer(1, 2),
                    "core.routing",
                    "Nodes that must have a job before its publish is confirmed. With 2, it is refused otherwise, as is every publish before the node has joined its mesh. A server with a disk counts disks.")
            .defaultsTo(1);

    static final Key<Long> GROUP_LINGER_MS = Key.of(
                    "jobs.group-linger-ms",
                    longInteger(0, TEN_YEARS),
                    "config, core.routing",
                    "Time for which a group keeps and collects jobs after its last worker has left.")
            .in("ms")
            .defaultsToNever(Settings.NEVER_MS);

    static final Key<Long> FAILED_RETENTION_MS = Key.of(
                    "jobs.failed-retention-ms",
                    longInteger(0, TEN_YEARS),
                    "core.routing",
                    "Time for which a failed job stays in its group.")
            .in("ms")
            .defaultsToNever(Settings.NEVER_MS);

    static final Key<Long> DEDUP_WINDOW_MS = Key.of(
                    "jobs.dedup-window-ms",
                    longInteger(1, Duration.ofDays(366).toMillis()),
                    "core.routing",
                    "Time after a publish in which another one with its deduplication id is a duplicate. Use one value on all nodes.")
            .defaultsTo(Duration.ofMinutes(5).toMillis())
            .in("ms");

    static final Key<Long> HOLDER_WAIT_MS = Key.of(
                    "jobs.holder-wait-ms",
                    longInteger(0, TEN_YEARS),
                    "core.routing",
                    "Longest wait for a missing server whose data directory may have ids, ordered jobs, or the record that stored jobs have ended.")
            .defaultsTo(Duration.ofMinutes(10).toMillis())
            .in("ms");

    public static final Key<List<String>> GROUPS = Key.of(
                    "jobs.groups",
                    HttpKeys.list(
                            "a list of groups, each as its name, a slash and a topic filter, such as workers/jobs/#",
                            "has an entry that is not such a group",
                            entry -> SharedFilter.declared(entry).isPresent()),
                    "config, core.routing",
                    "Groups that collect jobs even without a worker, each as name/filter.")
            .defaultIs("none");

    static final Key<List<String>> RETRIES = Key.of(
                    "jobs.retries",
                    HttpKeys.list(
                            "a list of names of declared groups, each with attempts=N, backoff-ms=N or max-backoff-ms=N, such as mail attempts=5 backoff-ms=1000",
                            "has an entry that is not such a name with options",
                            entry -> RetryPolicy.parse(entry).isPresent()),
                    "core.routing",
                    "Attempts and backoff for all workers of declared groups.")
            .defaultIs("none");

    static final Key<Settings.BacklogPolicy> WHEN_FULL = Key.of(
                    "jobs.when-full",
                    ValueTypes.oneOf(Settings.BacklogPolicy.class, Settings.BacklogPolicy::text),
                    "config, core.routing",
                    "Handling of a job of a declared group when the backlog is full.")
            .defaultsTo("refuse");

    static final Key<Settings.BacklogPolicy> UNDECLARED_WHEN_FULL = Key.of(
                    "jobs.undeclared-when-full",
                    ValueTypes.oneOf(Settings.BacklogPolicy.class, Settings.BacklogPolicy::text),
                    "config, core.routing",
                    "The same for other groups, unless a worker chooses a policy.")
            .defaultsTo("refuse");

    private JobKeys() {}

    /** The problem of an entry of jobs.retries that would have no effect. */
    public static List<Problem> problemsOfRetries(Values values) {
        if (values.find(RETRIES).isEmpty() || values.find(GROUPS).isEmpty()) {
            return List.of();
        }
        Set<String> unused = new HashSet<>();
        values.get(GROUPS)
                .forEach(group ->
                        unused.add(SharedFilter.declared(group).orElseThrow().group()));
        Values.Value<List<String>> retries = values.find(RETRIES).orElseThrow();
        for (String entry : retries.value()) {
            if (!unused.remove(RetryPolicy.parse(entry).orElseThrow().group())) {
                return List.of(
                        new Problem(
                                RETRIES.path(),
                                entry,
                                retries.source(),
                                "is for a group that jobs.groups does not declare, or that has an earlier entry; declare it, and give it one entry"));
            }
        }
        return List.of();
    }

    /** The warnings for declared groups that are valid, but probably not what was meant. */
    public static List<Problem> warningsOfGroups(Values values) {
        return values.find(GROUPS).stream()
                .flatMap(groups -> groups.value().stream()
                        .flatMap(
                                entry -> doubtAbout(SharedFilter.declared(entry).orElseThrow()).stream()
                                        .map(doubt -> new Problem(GROUPS.path(), entry, groups.source(), doubt))))
                .toList();
    }

    private static Optional<String> doubtAbout(SharedFilter group) {
        String trimmed = group.declaration().replaceAll("(?U)\\s*/\\s*", "/");
        String reading = "declares " + reading(group) + "; ";
        if (!trimmed.equals(group.declaration())) {
            return Optional.of(reading + "spaces are part of names and topics; did you mean '" + trimmed + "'?");
        }
        return FilterHint.of(group.filter()).map(hint -> reading + hint);
    }

    /** How each declared group was read. */
    public static List<String> readings(Settings.Jobs jobs) {
        return jobs.groups().stream()
                .map(entry -> GROUPS.path() + ": '" + entry + "' is "
                        + reading(SharedFilter.declared(entry).orElseThrow()))
                .toList();
    }

    private static String reading(SharedFilter group) {
        String topics = Topic.hasWildcard(group.filter()) ? "the topics that match '" : "the single topic '";
        return "a group named '" + group.group() + "' on "
                + (group.filter().equals("#") ? "every topic" : topics + group.filter() + "'");
    }

    /** The settings that remove confirmed jobs which the defaults keep, each with its remedy. */
    public static List<String> droppingJobs(Settings.Jobs jobs) {
        List<String> found = new ArrayList<>();
        if (jobs.groupLingerMs() < Settings.NEVER_MS) {
            found.add("jobs.group-linger-ms is " + jobs.groupLingerMs()
                    + ", after which a group without workers loses its jobs (remove it to keep them)");
        }
        if (jobs.undeclaredWhenFull().dropsJobs()) {
            found.add("jobs.undeclared-when-full is "
                    + jobs.undeclaredWhenFull().text() + " (remove it to refuse new jobs instead)");
        }
        if (jobs.whenFull().dropsJobs()) {
            found.add("jobs.when-full is " + jobs.whenFull().text() + " (remove it to refuse new jobs instead)");
        }
        return found;
    }
}
