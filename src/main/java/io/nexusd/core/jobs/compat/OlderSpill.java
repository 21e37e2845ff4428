package io.nexusd.core.jobs.compat;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gets the ordered jobs that servers of release 0.5 have on their disks alone, once this node is their holder. Such a server leaves these jobs
 * on its disk when it ends, so the later jobs of their keys wait for its return. Does no I/O. Not thread-safe.
 */
final class OlderSpill {
    private static final long RETRY_NS = 200_000_000L;

    /** The rounds for one shared filter. In each, every server sends one page as parcels, and then answers. */
    private static final class Fetch {
        private final Set<NodeId> awaited = new HashSet<>();
        private long serial;
        private long dueNs;
        private boolean isClear;
        private boolean isSettled = true;

        Fetch(long nowNs) {
            dueNs = nowNs;
        }
    }

    /** The names of the groups whose ordered jobs a server may have on its disk, and when it has ended. */
    private record Absence(Set<String> groupNames, long sinceNs) {}

    private final NotePeers peers;
    private final JobEffects effects;
    private final Supplier<JobRules> rules;
    private final Supplier<KeyHolders> holders;
    private final Map<String, Fetch> byGroup = new LinkedHashMap<>();

    /** The shared filters whose ordered jobs a holder of release 0.5 is fetching. */
    private final Set<String> fetchedByOlder = new HashSet<>();

    /** By the name of the server. */
    private final Map<String, Absence> absences = new LinkedHashMap<>();

    private long lastSerial;

    OlderSpill(JobParts parts, Supplier<KeyHolders> holders, Supplier<JobRules> rules) {
        peers = parts.peers();
        effects = parts.effects();
        this.rules = rules;
        this.holders = holders;
    }

    void begin(String group) {
        if (SharedFilter.of(group).isPresent()) {
            byGroup.computeIfAbsent(group, first -> new Fetch(peers.clock().nowNs()));
        }
    }

    boolean isFetching(String name) {
        return !byGroup.isEmpty()
                && byGroup.keySet().stream().map(SharedFilter::nameOf).anyMatch(name::equals);
    }

    /** A holder of release 0.5 has asked for the ordered jobs of a shared filter. */
    void onFetch(String group) {
        if (SharedFilter.of(group).isPresent()) {
            fetchedByOlder.add(group);
        }
    }

    /** A holder has all ordered jobs of a shared filter. */
    void onEnded(String group) {
        fetchedByOlder.remove(group);
    }

    /** Whether ordered jobs under a name may be on the disk of a server that is away. */
    boolean awaitsServer(String name) {
        return !absences.isEmpty()
                && absences.values().stream()
                        .anyMatch(absence -> absence.groupNames().contains(name));
    }

    private boolean maySpill(NodeId member) {
        return peers.has(member, Capability.ORDERED_SPILL)
                && !peers.has(member, Capability.SEGMENTS)
                && !peers.placement().isSidecar(member);
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    void onDown(NodeId member, boolean isRetired) {
        if (isRetired || !maySpill(member) || !peers.placement().hasDisk(member)) {
            return;
        }
        Set<String> names = Stream.concat(fetchedByOlder.stream(), byGroup.keySet().stream())
                .map(SharedFilter::nameOf)
                .collect(Collectors.toSet());
        String server = peers.name(member);
        if (peers.reachable().stream()
                .anyMatch(other -> !other.equals(member) && peers.name(other).equals(server))) {
            names.forEach(holders.get()::recheck);
        } else if (!names.isEmpty()) {
            absences.put(server, new Absence(names, peers.clock().nowNs()));
            effects.warn("ordered jobs may wait for the data directory of " + server
                    + ", which was of release 0.5; start that node, or lower jobs.holder-wait-ms to go on without it");
        }
    }

    /** A member is new, or notes to or from it may have been lost. */
    void onReset(NodeId member) {
        if (!absences.isEmpty()) {
            endAbsence(peers.name(member));
        }
    }

    private void endAbsence(String server) {
        Optional.ofNullable(absences.remove(server))
                .ifPresent(absence -> absence.groupNames().forEach(holders.get()::recheck));
    }

    /** To be called about once a second. */
    void tick() {
        for (String server : List.copyOf(absences.keySet())) {
            if (peers.clock().nowNs() - absences.get(server).sinceNs()
                    >= rules.get().keys().holderWaitNs()) {
                endAbsence(server);
            }
        }
    }

    void onFetched(NodeId from, long serial, SpillFetched answer) {
        for (Fetch fetch : byGroup.values()) {
            if (fetch.serial == serial && fetch.awaited.remove(from)) {
                fetch.isClear &= !answer.getUnsettled() && answer.getClearThrough() == Long.MAX_VALUE;
                fetch.isSettled &= !answer.getUnsettled();
                if (fetch.awaited.isEmpty()) {
                    fetch.dueNs = peers.clock().nowNs() + (fetch.isSettled ? 0 : RETRY_NS);
                }
            }
        }
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        byGroup.entrySet().removeIf(entry -> advance(entry.getKey(), entry.getValue()));
        return !byGroup.isEmpty();
    }

    /** Returns whether no job is left. */
    private boolean advance(String group, Fetch fetch) {
        KeyClaim claim = holders.get().claim(SharedFilter.nameOf(group));
        if (!holders.get().isOwn(claim)) {
            return true;
        }
        if (fetch.dueNs - peers.clock().nowNs() > 0) {
            return false;
        }
        List<NodeId> servers = peers.placement().jobOwners(Capability.ORDERED_SPILL).stream()
                .filter(this::maySpill)
                .toList();
        boolean isDone = servers.isEmpty() || (fetch.isClear && fetch.awaited.isEmpty());
        fetch.serial = ++lastSerial;
        fetch.isClear = true;
        fetch.isSettled = true;
        fetch.dueNs = peers.clock().nowNs() + NotePeers.PATIENCE_NS;
        fetch.awaited.clear();
        fetch.awaited.addAll(servers);
        KeyNote.Builder note = isDone
                ? KeyNote.newBuilder().setSpillEnded(group)
                : KeyNote.newBuilder()
                        .setSerial(fetch.serial)
                        .setFetch(SpillFetch.newBuilder().setGroup(group).setThrough(Long.MAX_VALUE));
        List<NodeId> receivers = isDone ? peers.placement().jobOwners(Capability.ORDERED_SPILL) : servers;
        receivers.forEach(server -> peers.send(server, KeyHolders.note(claim, note)));
        if (isDone) {
            onEnded(group);
        }
        return isDone;
    }
}
