package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.Units.ONE_TIB;
import static io.nexusd.config.schema.Units.SECOND;
import static io.nexusd.config.schema.Units.TEN_YEARS;
import static io.nexusd.config.schema.ValueTypes.longInteger;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Settings;
import io.nexusd.model.SharedFilter;
import java.util.List;

/** The configuration keys of acknowledged groups. */
public final class JobKeys {
    static final Key<Long> BACKLOG_BYTES = Key.of(
                    "jobs.backlog-bytes",
                    longInteger(1024, ONE_TIB),
                    "config, core.routing",
                    "Maximum size of the open jobs that were published on this node; at most a third of the memory limit.")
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
                    "Nodes that must have a job before its publish is confirmed. With 2, it is refused otherwise, as is every publish before the node has joined its mesh.")
            .defaultsTo(1);

    static final Key<Long> GROUP_LINGER_MS = Key.of(
                    "jobs.group-linger-ms",
                    longInteger(0, TEN_YEARS),
                    "core.routing",
                    "Time for which a group keeps and collects jobs after its last worker has left.")
            .defaultsTo(300 * SECOND)
            .in("ms");

    public static final Key<List<String>> GROUPS = Key.of(
                    "jobs.groups",
                    HttpKeys.list(
                            "a list of groups, each as its name, a slash and a topic filter, such as workers/jobs/#",
                            "has an entry that is not such a group",
                            entry -> SharedFilter.declared(entry).isPresent()),
                    "core.routing",
                    "Groups that collect jobs even without a worker, each as name/filter.")
            .defaultIs("none");

    static final Key<Settings.BacklogPolicy> WHEN_FULL = Key.of(
                    "jobs.when-full",
                    ValueTypes.oneOf(Settings.BacklogPolicy.class, Settings.BacklogPolicy::text),
                    "core.routing",
                    "Handling of a job of a declared group when the backlog is full.")
            .defaultsTo("refuse");

    private JobKeys() {}
}
