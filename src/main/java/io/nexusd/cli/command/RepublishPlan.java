package io.nexusd.cli.command;

import io.nexusd.model.Envelope;
import io.nexusd.model.JobBackup;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Decides which jobs of some backups are published again, and in which order. It keeps no messages. Does no I/O. Not thread-safe. */
final class RepublishPlan {
    /**
     * A job to publish.
     *
     * @param backup the index of a backup that has the job
     * @param place the order number of a job with a key, otherwise the time of its publish
     * @param receivers the groups of the mesh whose filters match its topic
     */
    record Item(
            int backup,
            long row,
            JobBackup.State state,
            boolean isOrdered,
            long place,
            boolean isExpired,
            List<SharedFilter> receivers) {}

    private final String group;
    private final List<SharedFilter> meshGroups;
    private final boolean includesFailed;

    /** By a digest of the first message id, which takes less memory than the text. */
    private final Map<UUID, Item> items = new LinkedHashMap<>();

    /** Most jobs have the same receivers, and share one list. */
    private final Map<List<SharedFilter>, List<SharedFilter>> receiverLists = new HashMap<>();

    private long present;

    /** Begins the plan for a group, which is a name or name/filter. */
    RepublishPlan(String group, List<SharedFilter> meshGroups, boolean includesFailed) {
        this.group = group;
        this.meshGroups = meshGroups;
        this.includesFailed = includesFailed;
    }

    boolean isSelected(SharedFilter candidate) {
        return candidate.group().equals(group) || candidate.declaration().equals(group);
    }

    /** Takes a copy of a job. Of several copies, the latest counts. */
    void add(int backup, JobBackup.Job job, long nowMs, long nowNs) {
        Envelope message = job.message();
        String number = message.headers().getOrDefault(JobHeaders.ORDER_NUMBER, "");
        boolean isOrdered = !JobOptions.of(message).orderKey().isEmpty() && number.matches("[0-8]?[0-9]{1,18}");
        List<SharedFilter> receivers = meshGroups.stream()
                .filter(one -> Topic.matches(one.filter(), message.topic()))
                .toList();
        Item item = new Item(
                backup,
                job.row(),
                job.state().equals(JobBackup.State.NEW) ? JobBackup.State.NEW : job.state(),
                isOrdered,
                isOrdered ? Long.parseLong(number) : message.timestampMs(),
                RepublishedJob.isExpired(message, job.state().dueMs(), nowMs, nowNs),
                receiverLists.computeIfAbsent(receivers, same -> same));
        items.merge(
                digest(RepublishedJob.firstId(message)),
                item,
                (one, other) -> other.state.revision() > one.state.revision() ? other : one);
    }

    /** Takes a job that the group has now, after all jobs of the backups. */
    void onPresent(String messageId, String dedupId) {
        present += items.remove(digest(RepublishedJob.firstId(messageId, dedupId))) == null ? 0 : 1;
    }

    private static UUID digest(String id) {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
    }

    boolean isEmpty() {
        return items.isEmpty() && present == 0;
    }

    long present() {
        return present;
    }

    long expired() {
        return items.values().stream().filter(Item::isExpired).count();
    }

    /** The failed jobs that are left out. */
    long failed() {
        return items.values().stream()
                .filter(item -> !item.isExpired && isLeftFailed(item))
                .count();
    }

    private boolean isLeftFailed(Item item) {
        return item.state.isFailed() && !includesFailed;
    }

    /** The jobs to publish, in their order. */
    List<Item> jobs() {
        return items.values().stream()
                .filter(item -> !item.isExpired && !isLeftFailed(item))
                .sorted(Comparator.comparing(Item::isOrdered).thenComparingLong(Item::place))
                .toList();
    }

    /** The number of those jobs that the group would not get, because none of its present filters matches. */
    long unmatched(List<Item> jobs) {
        return jobs.stream()
                .filter(item -> item.receivers.stream().noneMatch(this::isSelected))
                .count();
    }

    /** The other groups that would get some of those jobs, as name/filter. */
    List<String> otherGroups(List<Item> jobs) {
        return jobs.stream()
                .flatMap(item -> item.receivers.stream())
                .filter(one -> !isSelected(one))
                .map(SharedFilter::declaration)
                .distinct()
                .sorted()
                .toList();
    }
}
