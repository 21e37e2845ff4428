package io.nexusd.sim;

import static io.nexusd.sim.world.Stores.field;

import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.Envelope;
import io.nexusd.sim.world.Stores;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is in the memory of a daemon at one moment. It is read from its objects, not from what the daemon reports.
 *
 * @param messages its jobs, its copies of jobs, and its retained messages
 * @param logs the origins whose logs it has
 * @param sessions the keys of its sessions, also of those whose handover is not confirmed
 */
record Contents(Set<Publication> messages, Set<Daemon> logs, Set<Object> sessions) {
    static final Contents NONE = new Contents(Set.of(), Set.of(), Set.of());

    static Contents of(Simulation sim, Daemon daemon) {
        Set<?> inherited = Stores.of(daemon.host, "LogStore")
                .map(store -> map(store, "inherited").keySet())
                .orElse(Set.of());
        return new Contents(
                publications(
                        sim,
                        Stream.concat(
                                jobMessages(daemon),
                                values(daemon, "RetainedStore", "held").map(Envelope.class::cast))),
                sim.daemons.values().stream()
                        .filter(origin ->
                                origin == daemon || inherited.stream().anyMatch(id -> origin.hasId((String) id)))
                        .collect(Collectors.toSet()),
                sessions(daemon));
    }

    /** The jobs in the memory of a daemon, whether it owns them or has their replicas. */
    static Set<Publication> jobs(Simulation sim, Daemon daemon) {
        return publications(sim, jobMessages(daemon));
    }

    /** Whether a daemon has a job in memory. Unlike {@link #jobs}, this takes no time in proportion to the backlog. */
    static boolean hasJob(Daemon daemon, SegmentId segment, int slot) {
        return table(daemon)
                .map(table -> table.get(segment))
                .map(copy -> copy.inMemory(slot))
                .isPresent();
    }

    private static Optional<SegmentTable> table(Daemon daemon) {
        return Stores.of(daemon.host, "SegmentTable").map(SegmentTable.class::cast);
    }

    private static Stream<Envelope> jobMessages(Daemon daemon) {
        return table(daemon).stream()
                .flatMap(table -> table.all().stream())
                .flatMap(segment -> segment.bodies().stream().mapToObj(segment::inMemory))
                .filter(Objects::nonNull)
                .map(job -> job.message().unpack());
    }

    private static Set<Publication> publications(Simulation sim, Stream<Envelope> messages) {
        return messages.map(sim.ledger::find).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    /** The running daemons that have a job or a retained message. */
    static List<Daemon> holders(Simulation sim, Publication message) {
        return sim.daemons.values().stream()
                .filter(daemon ->
                        daemon.end == null && of(sim, daemon).messages().contains(message))
                .toList();
    }

    static Set<Object> sessions(Daemon daemon) {
        Stream<Map<?, ?>> held = Stores.of(daemon.host, "Holdings").stream()
                .flatMap(store -> Stream.of(map(store, "held"), map(store, "leaving")));
        Stream<Map<?, ?>> kept =
                values(daemon, "KeptSessions", "replicas").map(replica -> map(field(replica, "image"), "byKey"));
        return Stream.concat(held, kept)
                .flatMap(byKey -> byKey.keySet().stream())
                .collect(Collectors.toSet());
    }

    Contents logsOnly() {
        return new Contents(Set.of(), logs, Set.of());
    }

    Contents with(Contents other) {
        Contents union = new Contents(new HashSet<>(messages), new HashSet<>(logs), new HashSet<>(sessions));
        union.messages.addAll(other.messages);
        union.logs.addAll(other.logs);
        union.sessions.addAll(other.sessions);
        return union;
    }

    Contents without(Contents other) {
        Contents rest = with(NONE);
        rest.messages.removeAll(other.messages);
        rest.logs.removeAll(other.logs);
        rest.sessions.removeAll(other.sessions);
        return rest;
    }

    private static Stream<?> values(Daemon daemon, String store, String name) {
        return Stores.of(daemon.host, store).stream().flatMap(found -> map(found, name).values().stream());
    }

    private static Map<?, ?> map(Object owner, String name) {
        return (Map<?, ?>) field(owner, name);
    }
}
