package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.Bytes;
import io.nexusd.model.IpAddress;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.ServerGreeting;
import io.nexusd.proto.jobs.StoredServer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The other servers with data directories, and whether each ran when this node last saw it. A server that was running when this node ended may
 * have finished its jobs since, so the stored jobs wait for it. This decides only when jobs run, never whether they are kept. Does no I/O. Not
 * thread-safe.
 */
public final class Servers {
    /** A server that is away for longer than a restart takes counts as lost. */
    private static final long RESTART_NS = TimeUnit.MINUTES.toNanos(1);

    /** Servers that start within this time do so together. */
    private static final long TOGETHER_NS = 2_000_000_000L;

    private static final int SERVER_BYTES = 400;

    private static final class Server {
        private final String directory;
        private final StoredServer.Builder row;

        /** Null while it is away. */
        private NodeId node;

        private long awaySinceNs;
        private boolean wasMet;

        /** Whether this node, or one that it has met, has drained while the server was running. */
        private boolean hasRunLater;

        Server(String directory, StoredServer.Builder row, long nowNs) {
            this.directory = directory;
            this.row = row;
            awaySinceNs = nowNs;
        }

        /** Whether it ran at the end of the last process of this node, and nobody has seen it since. */
        boolean isAwaited() {
            return node == null && row.getPhase() != StoredServer.Phase.ENDED;
        }
    }

    private final NotePeers peers;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Supplier<JobRules> rules;
    private final Map<String, Server> byDirectory = new LinkedHashMap<>();
    private final StoredServer.Builder own = StoredServer.newBuilder();
    private final DirectoryAge age;
    private boolean isRestart;
    private boolean isFromBackup;
    private boolean hasWarnedOfAge;
    private boolean isStarted;
    private boolean isCurrent;
    private boolean hasWarned;
    private long startedNs;

    /** Until then, the end of a server counts as one together with that of a directory which has been replaced. */
    private long lossUntilNs;

    Servers(NotePeers peers, JobDisk disk, JobEffects effects, Supplier<JobRules> rules) {
        this.peers = peers;
        this.disk = disk;
        this.effects = effects;
        this.rules = rules;
        age = new DirectoryAge(disk);
        lossUntilNs = peers.clock().nowNs();
    }

    /** Takes a row of {@link Table#SERVERS}. */
    public void restore(Row row) {
        StoredServer stored = RowStates.parse(row, StoredServer.parser());
        if (row.key().isEmpty()) {
            own.mergeFrom(stored);
        } else if (row.key().equals(DirectoryAge.KEY)) {
            age.restore(row);
            isFromBackup = true;
        } else {
            byDirectory.put(
                    row.key(),
                    new Server(row.key(), stored.toBuilder(), peers.clock().nowNs()));
        }
    }

    /** Returns the names of the servers in rows of {@link Table#SERVERS} that may run on another host than a node with this name. */
    public static List<String> onOtherHosts(List<Row> rows, String ownName) {
        return rows.stream()
                .filter(row -> !row.key().isEmpty() && !row.key().equals(DirectoryAge.KEY))
                .map(row -> RowStates.parse(row, StoredServer.parser()))
                .filter(server -> !server.getOnSameHost() && !server.getName().equals(ownName))
                .map(StoredServer::getName)
                .toList();
    }

    /** To be called after the last row, with whether the directory has been used before. */
    void onRestored(boolean wasUsed) {
        isFromBackup &= own.getName().isEmpty();
        isRestart = wasUsed || !own.getName().isEmpty();
        for (Server server : byDirectory.values()) {
            server.hasRunLater = own.getPhase() == StoredServer.Phase.DRAINING
                    && server.row.getPhase() == StoredServer.Phase.RUNNING;
        }
        own.setName(own.getName().isEmpty() ? peers.self().value() : own.getName())
                .setHasPeers(own.getHasPeers() || !byDirectory.isEmpty());
        storeOwn();
    }

    /** This node can be reached from now on. */
    void onStarted() {
        isStarted = true;
        startedNs = peers.clock().nowNs();
        byDirectory.values().forEach(server -> server.awaySinceNs = startedNs);
    }

    /** The id of the data directory of this node. */
    public String directory() {
        return own.getName();
    }

    /** The id of the data directory of a member, or of its process if it has none that this node knows. */
    public String storeOf(NodeId member) {
        return byDirectory.values().stream()
                .filter(server -> member.equals(server.node))
                .map(server -> server.directory)
                .findAny()
                .orElse(member.value());
    }

    /** Whether this node or a member has the directory or the process with an id. */
    public boolean isRunning(String store) {
        Server server = byDirectory.get(store);
        return store.equals(directory())
                || (server != null && server.node != null)
                || peers.members().stream().map(NodeId::value).anyMatch(store::equals);
    }

    /** Whether an earlier process has used the data directory. */
    public boolean isRestart() {
        return isRestart;
    }

    /** Another node is about to get copies, so the next process has to look for peers before it runs them. */
    void onReplica() {
        if (!own.getHasPeers()) {
            own.setHasPeers(true);
            storeOwn();
        }
    }

    /** How many workers may have jobs whose leases are not recorded; at the start, from the last process. */
    public int workers() {
        return own.getWorkers();
    }

    public void setWorkers(int count) {
        if (count != workers()) {
            own.setWorkers(count);
            storeOwn();
        }
    }

    ServerGreeting greeting() {
        ServerGreeting.Builder greeting =
                ServerGreeting.newBuilder().setDirectory(own.getName()).setUnusedMs(age.statedMs());
        for (Server server : byDirectory.values()) {
            if (server.row.getPhase() == StoredServer.Phase.ENDED) {
                greeting.putEnded(server.directory, server.row.getChangedAt());
            } else if (server.isAwaited() && server.hasRunLater) {
                greeting.addRanLater(server.directory);
            }
        }
        away(this::isStranded).forEach(server -> greeting.putStranded(server.directory, server.row.getName()));
        return greeting.build();
    }

    void onGreeting(NodeId from, ServerGreeting greeting) {
        String directory = greeting.getDirectory();
        if (!disk.isOn() || directory.isEmpty() || peers.placement().isSidecar(from)) {
            return;
        }
        age.compareWith(greeting.getUnusedMs());
        if (!byDirectory.containsKey(directory)) {
            // A new directory under a known name replaces the former one.
            byDirectory.values().stream()
                    .filter(server -> server.row.getName().equals(peers.name(from))
                            && (server.node == null || !peers.isReachable(server.node)))
                    .toList()
                    .forEach(this::onReplaced);
        }
        Server server =
                byDirectory.computeIfAbsent(directory, first -> new Server(directory, StoredServer.newBuilder(), 0));
        if (!from.equals(server.node)) {
            server.node = from;
            server.wasMet = true;
            List<Server> stranded = away(other -> other.row.getStranded()).toList();
            if (server.row.getStranded() && stranded.size() == 1) {
                // One absent server has no copies that the others lack.
                stranded.get(0).row.setStranded(false);
                store(stranded.get(0));
            }
            server.row.setName(peers.name(from)).setStranded(false);
            server.row.setOnSameHost(peers.identity(from)
                    .filter(other -> IpAddress.isLoopback(other.mesh().host()))
                    .isPresent());
            setPhase(server, StoredServer.Phase.RUNNING);
        }
        // The sender was with such a server at least as late as this node was, and has all ends that it passed on.
        greeting.getEndedMap().forEach((id, endedAt) -> {
            Server ended = byDirectory.get(id);
            if (ended != null && ended.isAwaited() && endedAt > ended.row.getChangedAt()) {
                ended.row.setPhase(StoredServer.Phase.ENDED).setChangedAt(endedAt);
                store(ended);
            }
        });
        away(other -> greeting.getRanLaterList().contains(other.directory)).forEach(other -> other.hasRunLater = true);
        greeting.getStrandedMap().forEach((id, name) -> adopt(id, name, greeting.getEndedOrDefault(id, 0), server));
    }

    /** Notes a stranded server that this node has never met, so that the keys still wait for it when the witnesses of its end stop. */
    private void adopt(String directory, String name, long endedAt, Server witness) {
        boolean isKnown = byDirectory.containsKey(directory)
                || name.equals(peers.name(peers.self()))
                || byDirectory.values().stream()
                        .anyMatch(server -> server.row.getName().equals(name));
        if (!isKnown && endedAt != 0) {
            StoredServer.Builder row = StoredServer.newBuilder()
                    .setName(name)
                    .setPhase(StoredServer.Phase.ENDED)
                    .setChangedAt(endedAt)
                    .setOnSameHost(witness.row.getOnSameHost())
                    .setStranded(true);
            byDirectory.put(directory, new Server(directory, row, peers.clock().nowNs()));
            store(byDirectory.get(directory));
        }
    }

    private void onReplaced(Server server) {
        if (server.node != null) {
            onDown(server.node, false);
        }
        if (server.wasMet && server.awaySinceNs + RESTART_NS - lossUntilNs > 0) {
            lossUntilNs = server.awaySinceNs + RESTART_NS;
        }
        forget(server);
    }

    /** A member was removed. Returns whether it was a server with a disk. */
    boolean onDown(NodeId member, boolean isRetired) {
        Optional<Server> found = byDirectory.values().stream()
                .filter(server -> member.equals(server.node))
                .findAny();
        found.ifPresent(server -> {
            boolean hasFailed = !peers.isDraining(member);
            List<Server> justBefore = away(other -> hasFailed && other.wasMet && isRestarting(other))
                    .toList();
            boolean followsLoss = hasFailed && lossUntilNs - peers.clock().nowNs() > 0;
            server.row.setStranded(followsLoss || !justBefore.isEmpty());
            justBefore.forEach(other -> {
                other.row.setStranded(true);
                store(other);
            });
            server.node = null;
            server.awaySinceNs = peers.clock().nowNs();
            setPhase(server, StoredServer.Phase.ENDED);
            if (isRetired) {
                forget(server);
            }
        });
        return found.isPresent();
    }

    private Stream<Server> away(Predicate<Server> condition) {
        return byDirectory.values().stream().filter(server -> server.node == null && condition.test(server));
    }

    private boolean isRestarting(Server server) {
        return peers.clock().nowNs() - server.awaySinceNs < RESTART_NS;
    }

    private boolean isWithinHolderWait(Server server) {
        return peers.clock().nowNs() - server.awaySinceNs < rules.get().keys().holderWaitNs();
    }

    /** Whether a disk with copies will probably return in a moment, so that copying a large backlog would be wasted. */
    boolean expectsDisk(Predicate<NodeId> isRetiring) {
        return byDirectory.values().stream()
                .anyMatch(server -> server.node == null
                        ? isRestarting(server)
                        : peers.isDraining(server.node) && !isRetiring.test(server.node));
    }

    /** Whether this process has waited for the servers that may know more than its disk. */
    public boolean isCurrent() {
        // The mesh may also know of a pause.
        isCurrent = isCurrent
                || (isStarted
                        && peers.joining().isSettled(own.getHasPeers())
                        && awaited().isEmpty());
        return isCurrent;
    }

    /** Whether the jobs that only this directory has wait for an operator, because the mesh may have finished and forgotten them. */
    boolean isOutdated() {
        return age.isOutdated() && rules.get().keys().holderWaitNs() > 0;
    }

    /** Whether the directory was restored from a backup, and this is its first process. */
    boolean isFromBackup() {
        return isFromBackup;
    }

    /** The servers in reach have answered. Takes the number of the stored jobs that no running server owns. */
    void onCompared(long unownedJobs, boolean hasJobs) {
        if (!isOutdated() || unownedJobs == 0) {
            age.onInUse(hasJobs);
        } else if (!hasWarnedOfAge) {
            hasWarnedOfAge = true;
            effects.warn(unownedJobs + " stored jobs do not run: this data directory was out of use for "
                    + TimeUnit.MILLISECONDS.toDays(age.unusedMs())
                    + " days, and the other servers remember finished jobs for 30 days only; start this node with an empty directory to drop the jobs,"
                    + " or set jobs.holder-wait-ms to 0 to run them");
        }
    }

    /** Whether this node has just started, and a server that it knows may be about to do so. */
    public boolean mayBeStarting() {
        return peers.clock().nowNs() - startedNs < TOGETHER_NS
                && away(server -> !server.wasMet).findAny().isPresent();
    }

    /** The names of the servers for which the stored jobs wait. */
    public List<String> awaited() {
        return names(away(Server::isAwaited));
    }

    /** The names of the absent servers that have ended at about the same time as another one, as long as the keys wait for them. */
    public List<String> stranded() {
        return names(away(this::isStranded));
    }

    private boolean isStranded(Server server) {
        return server.row.getStranded() && isWithinHolderWait(server);
    }

    /** Whether a server with a disk has gone within the last day, and has neither returned nor retired. It may be running behind a partition. */
    public boolean isAnyAway() {
        return away(server -> peers.clock().nowNs() - server.awaySinceNs < TimeUnit.DAYS.toNanos(1))
                .findAny()
                .isPresent();
    }

    /** Whether a server that may have missing jobs can still be waited for. */
    boolean mayReturn() {
        return away(this::isWithinHolderWait).findAny().isPresent();
    }

    /** The names of the absent servers that may have jobs which no running node has. */
    List<String> away(boolean areJobsMissing) {
        return names(away(server -> areJobsMissing || server.isAwaited() || server.row.getStranded()));
    }

    private static List<String> names(Stream<Server> servers) {
        return servers.map(server -> server.row.getName()).toList();
    }

    /** Notes the drains and new names, and ends the wait for missing servers. */
    void review() {
        // A process that ends during its wait has learned nothing, so the phase of the last one stays.
        StoredServer.Phase phase =
                peers.isDraining(peers.self()) ? StoredServer.Phase.DRAINING : StoredServer.Phase.RUNNING;
        if (own.getPhase() != phase && isCurrent()) {
            own.setPhase(phase);
            storeOwn();
        }
        for (Server server : List.copyOf(byDirectory.values())) {
            if (server.node != null
                    && peers.isMember(server.node)
                    && !server.row.getName().equals(peers.name(server.node))) {
                server.row.setName(peers.name(server.node));
                store(server);
            }
            if (server.node != null
                    && peers.isDraining(server.node)
                    && server.row.getPhase() == StoredServer.Phase.RUNNING) {
                server.row.setPhase(StoredServer.Phase.DRAINING);
                store(server);
            } else if (server.node == null
                    && !server.isAwaited()
                    && peers.clock().sinceNs(server.row.getChangedAt()) > SegmentTable.REMEMBERED_ON_DISK_NS) {
                forget(server);
            }
        }
        List<Server> missing = away(Server::isAwaited).toList();
        if (!isStarted || missing.isEmpty()) {
            return;
        }
        // One server that was lost together with this one has probably not run since.
        boolean hasRunLater = missing.size() > 1 || missing.get(0).hasRunLater;
        long limitNs = Math.min(rules.get().keys().holderWaitNs(), hasRunLater ? Long.MAX_VALUE : RESTART_NS);
        long waitedNs = peers.clock().nowNs() - startedNs;
        if (waitedNs >= limitNs) {
            // The time stays, because this node has not seen the end.
            missing.forEach(server -> {
                server.row.setPhase(StoredServer.Phase.ENDED);
                store(server);
            });
        } else if (waitedNs >= NotePeers.PATIENCE_NS && !hasWarned) {
            hasWarned = true;
            effects.warn(
                    "stored jobs wait up to " + limitNs / 1_000_000_000 + " s for the data directory of "
                            + String.join(" and ", awaited())
                            + ", which may have finished them; start all nodes, or lower jobs.holder-wait-ms to go on without it");
        }
    }

    private void setPhase(Server server, StoredServer.Phase phase) {
        server.row.setPhase(phase).setChangedAt(peers.clock().next());
        store(server);
    }

    private void store(Server server) {
        disk.put(
                Table.SERVERS,
                server.directory,
                0,
                Bytes.wrap(server.row.build().toByteArray()),
                null);
    }

    private void storeOwn() {
        disk.put(Table.SERVERS, "", 0, Bytes.wrap(own.build().toByteArray()), null);
    }

    private void forget(Server server) {
        byDirectory.remove(server.directory);
        disk.delete(Table.SERVERS, server.directory, 0, 0);
    }

    long bytes() {
        return (long) SERVER_BYTES * byDirectory.size();
    }
}
