package io.nexusd.core.jobs.keys;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.Horizon;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.OrderKey;
import io.nexusd.core.jobs.store.OrderedSpill;
import io.nexusd.core.jobs.store.RowVisitor;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.volumes.JobVolumes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Answers the fetches of holders from the ordered rows of this node, its own and those of volumes that are away. It loads the wanted jobs,
 * which then go to their holder like any others. It answers when no other copy of them can return. Does no I/O. Not thread-safe.
 */
final class SpillSource {
    /** A holder asks every second. */
    private static final long UNATTENDED_NS = 2_500_000_000L;

    private record Request(NodeId holder, long serial, SpillFetch fetch) {}

    private final JobParts parts;
    private final JobStore store;
    private final KeyHolders holders;
    private final JobVolumes volumes;
    private final OrderedSpill spill;
    private final JobPost post;
    /** By group, the latest request that has not begun. */
    private final Map<String, Request> waiting = new LinkedHashMap<>();

    private final Map<String, Reading> readings = new LinkedHashMap<>();
    private final Map<String, Long> askedNs = new HashMap<>();
    private final Predicate<RunId> mayLoad;

    SpillSource(
            JobParts parts,
            KeyHolders holders,
            JobVolumes volumes,
            OrderedSpill spill,
            JobPost post,
            Predicate<RunId> mayLoad) {
        this.parts = parts;
        store = parts.store();
        this.holders = holders;
        this.volumes = volumes;
        this.spill = spill;
        this.post = post;
        this.mayLoad = mayLoad;
    }

    void onFetch(NodeId holder, long serial, SpillFetch fetch) {
        holders.setSpilled(fetch.getGroup(), true);
        askedNs.put(fetch.getGroup(), parts.peers().clock().nowNs());
        store.horizons().unattended().remove(fetch.getGroup());
        waiting.put(fetch.getGroup(), new Request(holder, serial, fetch));
    }

    /** Returns whether work remains. */
    boolean advance() {
        if (waiting.isEmpty() && readings.isEmpty()) {
            return false;
        }
        for (String group : List.copyOf(waiting.keySet())) {
            readings.computeIfAbsent(group, idle -> new Reading(waiting.remove(group)));
        }
        readings.values().removeIf(Reading::advance);
        return !waiting.isEmpty() || !readings.isEmpty();
    }

    /** Reports the rows that no holder asks for. To be called about once a second. */
    void tick() {
        Set<String> unattended = store.horizons().unattended();
        askedNs.values().removeIf(ns -> parts.peers().clock().nowNs() - ns > UNATTENDED_NS);
        unattended.clear();
        for (String group : store.spilledGroups(Table.ORDERED_JOBS)) {
            if (!askedNs.containsKey(group)) {
                unattended.add(group);
                holders.setSpilled(group, true);
                KeyClaim claim = holders.claim(SharedFilter.nameOf(group));
                holders.find(claim)
                        .ifPresent(holder -> post.send(
                                holder,
                                KeyHolders.note(claim, KeyNote.newBuilder().setSpillFound(group))));
            }
        }
    }

    /** One page of each run. */
    private final class Reading implements RowVisitor {
        private final Request request;
        private final SpillFetch fetch;
        private final Set<String> keys;
        private final KeyClaim claim;
        private final Deque<RunId> unread = new ArrayDeque<>();
        private final SpillFetched.Builder answer =
                SpillFetched.newBuilder().setClearThrough(Horizon.END).setPageEnd(Horizon.END);
        private final long beganNs = parts.peers().clock().nowNs();
        /** Whether disk and standby may have jobs that have moved on. */
        private boolean needsCommit;

        private boolean isWaiting;
        private BooleanSupplier areReplicasRemoved;

        Reading(Request request) {
            this.request = request;
            fetch = request.fetch();
            keys = new HashSet<>(fetch.getKeysList());
            claim = holders.claim(SharedFilter.nameOf(fetch.getGroup()));
            noteSources();
            for (RunId run : store.runs(Table.ORDERED_JOBS, fetch.getGroup())) {
                if (store.spilled(run) > 0) {
                    answer.addVolumes(run.volume())
                            .setNeedsEvacuation(answer.getNeedsEvacuation() || volumes.mustMove(run));
                    if (fetch.getEvacuates() ? volumes.mustMove(run) : fetch.getAfter() < Horizon.END) {
                        unread.add(run);
                    }
                }
            }
        }

        private void noteSources() {
            Stream.concat(volumes.members().stream(), holders.replicatedOwners().stream())
                    .forEach(source -> answer.addSources(source.value()));
            require(volumes.isComplete());
        }

        private boolean require(boolean condition) {
            answer.setUnsettled(answer.getUnsettled() || !condition);
            return !answer.getUnsettled();
        }

        /** Returns whether it has answered. */
        boolean advance() {
            if (isWaiting) {
                return false;
            }
            if (!unread.isEmpty() && require(mayLoad.test(unread.element()))) {
                isWaiting = true;
                store.visit(unread.element(), fetch.getAfter(), this);
                return false;
            }
            if (!holders.isOwn(claim)
                    && holders.hasKeys(claim)
                    && require(parts.peers().clock().nowNs() - beganNs < NotePeers.PATIENCE_NS)) {
                needsCommit = true;
                return false;
            }
            if (needsCommit) {
                needsCommit = false;
                isWaiting = true;
                store.durability().await(Durability.Scope.CHANGES, outcome -> {
                    isWaiting = false;
                    require(outcome.isCommitted());
                });
                return false;
            }
            areReplicasRemoved = areReplicasRemoved == null ? store.watchUnspilled() : areReplicasRemoved;
            if (!parts.disk().isFailing() && !areReplicasRemoved.getAsBoolean()) {
                return false;
            }
            noteSources();
            post.send(
                    request.holder(),
                    KeyHolders.note(
                            claim,
                            KeyNote.newBuilder().setSerial(request.serial()).setFetched(answer)));
            return true;
        }

        @Override
        public boolean take(JobCopy job, long row) {
            if (!fetch.getEvacuates() && keys.contains(OrderKey.statedIn(job.message())) != fetch.getOnly()) {
                return false;
            }
            RunId run = unread.element();
            // A draining node may end before the holder has the job.
            if ((fetch.getEvacuates() || row <= fetch.getThrough())
                    && require(mayLoad.test(run) && !volumes.stays(run))) {
                needsCommit = true;
                spill.load(job);
                return true;
            }
            answer.setClearThrough(Math.min(answer.getClearThrough(), row - 1));
            return false;
        }

        @Override
        public void onPage(long lastRow) {
            isWaiting = false;
            unread.remove();
            if (require(lastRow >= 0) && lastRow > 0) {
                answer.setClearThrough(Math.min(answer.getClearThrough(), lastRow))
                        .setPageEnd(Math.min(answer.getPageEnd(), lastRow));
            }
        }
    }
}
