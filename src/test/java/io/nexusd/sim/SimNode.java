package io.nexusd.sim;

import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.Journal;
import io.nexusd.sim.world.Network;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.sim.world.Stores;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A machine with a fixed name and address, on which one daemon runs at a time. Methods return at once unless they say that they wait. */
public final class SimNode {
    static final int MESH_PORT = 5671;
    static final int APP_PORT = 5672;
    static final int MQTT_PORT = 1883;

    private final Simulation sim;
    private final String name;
    private final String ip;
    private final Map<String, String> settings = new TreeMap<>();
    private final List<Daemon> daemons = new ArrayList<>();

    final StoredJobs stored;

    /** Null until it is used. */
    private GrpcClient client;

    /** The error of the clock of its machine, which outlasts a restart. */
    private Duration clockAhead = Duration.ZERO;

    SimNode(Simulation sim, String name, String ip) {
        this.sim = sim;
        this.name = name;
        this.ip = ip;
        stored = new StoredJobs(sim);
        disk().observe(stored);
    }

    static String addresses(List<SimNode> nodes, int port) {
        return nodes.stream().map(node -> node.ip + ":" + port).collect(Collectors.joining(","));
    }

    static Set<String> ips(List<SimNode> nodes) {
        return nodes.stream().map(SimNode::ip).collect(Collectors.toSet());
    }

    /** Sets a key for the later starts of this node. */
    public SimNode set(String key, Object value) {
        settings.put(key, value.toString());
        return this;
    }

    /** Sets {@code peers.static} for the later starts of this node. */
    public SimNode peers(int... indexes) {
        return set("peers.static", addresses(sim.select(indexes), MESH_PORT));
    }

    /** A plain gRPC client of the latest daemon. */
    public GrpcClient client() {
        if (client == null) {
            client = sim.grpc(this);
        }
        return client;
    }

    /** Waits until it knows this many other nodes with a filter. */
    public void awaitInterest(String filter, int nodes) {
        sim.await(
                name + " knowing " + filter + " on " + nodes + " nodes",
                () -> client().peers().stream()
                                .filter(peer -> peer.getTopicsList().contains(filter))
                                .count()
                        == nodes);
    }

    public SimNode start() {
        client = null;
        if (isUp()) {
            throw new IllegalStateException(name + " runs already");
        }
        Map<String, String> all = new TreeMap<>(Map.of(
                "node.name",
                name,
                "mesh.bind",
                ip,
                "app.bind",
                ip,
                "admin.bind",
                ip,
                "admin.remote",
                "true",
                "discovery.multicast.enabled",
                "false"));
        all.putAll(sim.settings);
        all.putAll(settings);
        String process = name + "." + (daemons.size() + 1);
        sim.note("start " + process);
        daemons.add(new Daemon(sim, process, ip, all, clockAhead));
        sim.daemons.put(process, daemon());
        return this;
    }

    /** Sends SIGTERM. */
    public SimNode drain() {
        sim.note("drain " + name);
        daemon().drain();
        return this;
    }

    /** Sends SIGTERM, and waits for the exit. */
    public SimNode stop() {
        drain();
        sim.await("the exit of " + name, () -> !isUp());
        return this;
    }

    /** Sends SIGKILL: the kernel closes the connections. */
    public SimNode kill() {
        sim.note("kill " + name);
        daemon().exit(Kind.KILL);
        return this;
    }

    /** Turns the machine off: its connections fall silent. */
    public SimNode vanish() {
        sim.note("turn off " + name);
        daemon().exit(Kind.VANISH);
        return this;
    }

    /** Sends SIGSTOP, and SIGCONT at the end of the fault. */
    public Fault pause() {
        Daemon paused = daemon();
        paused.host.pause();
        return sim.fault("pause " + name, sim.timeline.begin(Kind.PAUSE, ip), paused.host::resume);
    }

    public void stepWallClock(Duration step) {
        sim.note("step the clock of " + name + " by " + step);
        clockAhead = clockAhead.plus(step);
        daemon().host.stepWallClock(step);
        sim.timeline.skewNs += step.abs().toNanos();
    }

    /** Makes each commit fail, or else fills the volume. */
    public Fault breakDisk(boolean fails) {
        Consumer<Boolean> setBroken = fails ? disk()::setFailing : disk()::setFull;
        setBroken.accept(true);
        return sim.fault(
                (fails ? "failing" : "full") + " disk of " + name,
                sim.timeline.begin(Kind.DISK, ip),
                () -> setBroken.accept(false));
    }

    /** Turns the machine off, and replaces its volume by an empty one. */
    public SimNode loseDisk() {
        vanish();
        sim.note("destroy the disk of " + name);
        sim.copies.damage(this, disk()::destroy);
        stored.forgetSince(0);
        markDiskLost();
        return this;
    }

    /** Turns the machine off, and undoes the commits after a moment. For sessions and retained messages, the checker counts the disk as lost. */
    SimNode rewindDisk(long toNs) {
        vanish();
        sim.note("rewind the disk of " + name + " to " + Duration.ofNanos(toNs));
        sim.copies.damage(this, () -> stored.forgetSince(disk().rewind(toNs)));
        markDiskLost();
        return this;
    }

    private void markDiskLost() {
        daemons.stream().filter(Daemon::keepsDisk).forEach(daemon -> daemon.diskLostNs = sim.world.nowNs());
    }

    boolean hasRun() {
        return !daemons.isEmpty();
    }

    boolean isSidecar() {
        return "sidecar".equals(settings.get("node.role"));
    }

    boolean hasDisk() {
        return settings.containsKey("data.dir") || sim.settings.containsKey("data.dir");
    }

    /** Whether its process exists. */
    public boolean isUp() {
        return !daemons.isEmpty() && daemon().end == null;
    }

    /** Whether its listeners have been opened. */
    public boolean isStarted() {
        return isUp() && daemon().isStarted();
    }

    public boolean isPaused() {
        return isUp() && !daemon().host.isRunning();
    }

    public boolean isDraining() {
        return isUp() && daemon().stopNs != Timeline.OPEN;
    }

    /** Waits for the answer of {@code /readyz}. */
    public boolean isReady() {
        return HttpGet.of(sim, ip, Network.ADMIN_PORT, "/readyz").status() == 200;
    }

    /** Waits for a view of the admin port, such as {@code /varz}. */
    public JsonObject view(String path) {
        return new JsonObject(HttpGet.of(sim, ip, Network.ADMIN_PORT, path).body());
    }

    /** The number of other members that it considers alive. */
    public int members() {
        return (int) metric("nexusd_mesh_peers", "state", "alive");
    }

    /** The sum of a gauge or counter of the latest daemon; labels are pairs of name and value. */
    public double metric(String metric, String... labels) {
        return daemon().metric(metric, labels);
    }

    /** Waits until each pair of a message and a target is delivered, forwarded, dropped or queued. */
    public void awaitBalance() {
        sim.await("the balance of " + name, () -> unaccounted() == 0);
    }

    long unaccounted() {
        return view("/varz").getJsonObject("ledger").getLong("unaccounted");
    }

    /** The log of the latest daemon, each line with its level first. */
    public List<String> log() {
        String process = daemon().host.name();
        return sim.world.journal().lines().stream()
                .filter(line -> line.source().equals(process))
                .map((Journal.Line line) -> line.level() + " " + line.text())
                .toList();
    }

    /** The number of TCP connections with another node. */
    public long connections(SimNode other) {
        return daemon().host.connections(other.ip);
    }

    /** Its data directory, which a daemon with {@code data.dir} uses. */
    public SimDisk disk() {
        return sim.world.disk(ip);
    }

    public String id() {
        return daemon().node().id().value();
    }

    public String ip() {
        return ip;
    }

    Daemon daemon() {
        return daemons.get(daemons.size() - 1);
    }

    @Override
    public String toString() {
        return name;
    }

    /** The jobs on its disk, whether it owns them or has their replicas. */
    public int storedJobs() {
        return stored.count();
    }

    /** The jobs that it owns and does not have in memory. */
    public long spilledJobs() {
        return ((JobStore) Stores.of(daemon().host, "JobStore").orElseThrow()).spilled();
    }
}
