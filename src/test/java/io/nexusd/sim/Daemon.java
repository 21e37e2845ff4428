package io.nexusd.sim;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.bus.Address;
import io.nexusd.bus.Bus;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.LoadResult;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.launch.Node;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.Host;
import io.nexusd.sim.world.Stores;
import io.nexusd.sim.world.World;
import io.vertx.core.Future;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** One process of a node, from its start to its end. */
final class Daemon {
    private static final long BUDGET_CHECK_NS = 100 * World.MS;

    /** A directory without a configuration file. */
    private static final Path NOWHERE = Path.of("target", "simulation", "nowhere");

    final String ip;
    final Host host;
    final long startNs;
    private final Simulation sim;
    final StoreWatch storeWatch;
    private final Future<Node> started;
    private Timeline.Span draining;

    /** When it had read its data directory, and began to dial. */
    long openNs = Timeline.OPEN;
    /** The beginning of its drain, or its kill. */
    long stopNs = Timeline.OPEN;

    long endNs = Timeline.OPEN;

    /** Null while it runs. */
    Kind end;

    /** Null unless it has held more than its budget. */
    String overdraft;

    /** What it held when its drain began, when others ended during it, and at its end. */
    Contents held = Contents.NONE;

    /** The part of that which no other running daemon held at its end. Of a sidecar, only logs count as copies. */
    Contents heldAlone = Contents.NONE;

    /** When its data directory was destroyed. */
    long diskLostNs = Timeline.OPEN;

    final boolean hasDisk;
    final boolean isSidecar;

    Daemon(Simulation sim, String name, String ip, Map<String, String> settings, Duration clockAhead) {
        this.sim = sim;
        this.ip = ip;
        storeWatch = new StoreWatch(sim, this);
        hasDisk = settings.containsKey("data.dir");
        isSidecar = "sidecar".equals(settings.get("node.role"));
        startNs = sim.world.nowNs();
        host = new Host(sim.world, name, ip, sim.memoryBytes);
        host.stepWallClock(clockAhead);
        sim.timeline.mark(Kind.START, ip);
        started = host.call(() -> Node.start(load(settings), host.transport()));
        started.onSuccess(node -> {
            openNs = sim.world.nowNs();
            watch(part(node, Bus.class).memory());
        });
    }

    private static EffectiveConfig load(Map<String, String> settings) {
        Map<String, String> environment = new HashMap<>(Map.of("NEXUSD_DATA_DIR", "memory"));
        settings.forEach((key, value) ->
                environment.put("NEXUSD_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));
        LoadResult result = ConfigLoader.parse(new String[0], environment, NOWHERE);
        if (result instanceof LoadResult.Loaded loaded
                && loaded.warnings().stream()
                        .noneMatch(warning -> warning.toString().contains("not the name of a key"))) {
            return loaded.config();
        }
        throw new IllegalArgumentException(
                result instanceof LoadResult.Loaded loaded ? loaded.warnings().toString() : result.toString());
    }

    private void watch(MemoryBudget budget) {
        if (budget.held() > budget.limit() && overdraft == null) {
            overdraft = budget.held() + " of " + budget.limit() + " bytes at " + sim.now() + ": " + budget.byHolder();
        }
        if (host.isAlive()) {
            storeWatch.check();
            sim.world.after(BUDGET_CHECK_NS, () -> watch(budget));
        }
    }

    boolean isStarted() {
        if (started.failed()) {
            throw new AssertionError(host.name() + " cannot start", started.cause());
        }
        return started.succeeded();
    }

    Node node() {
        return started.result();
    }

    /** Listens on its event bus, from the end of its start. */
    <T> void on(Address<T> address, Consumer<T> listener) {
        started.onSuccess(node -> host.execute(() -> part(node, Bus.class).on(address, listener)));
    }

    /** The memory that it has left for the jobs of other nodes. */
    long roomForCopies() {
        return started.succeeded() ? part(node(), Bus.class).memory().room(Holder.JOB_COPIES) : 0;
    }

    /** Uses its event bus, as a changed program could. */
    <T> T withBus(Function<Bus, T> action) {
        return host.call(() -> action.apply(part(node(), Bus.class)));
    }

    boolean hasId(String id) {
        return started.succeeded() && node().id().value().equals(id);
    }

    /** As for a real process, a signal during the start takes effect after it. */
    void drain() {
        if (draining == null && end == null) {
            stopNs = sim.world.nowNs();
            held = Contents.of(sim, this);
            draining = sim.timeline.begin(Kind.DRAIN, ip);
            started.onSuccess(node -> host.execute(() -> node.stop().onComplete(stopped -> exit(Kind.DRAIN))));
        }
    }

    void exit(Kind how) {
        if (end != null) {
            return;
        }
        if (how != Kind.DRAIN) {
            sim.timeline.mark(how, ip);
        }
        end = how;
        endNs = sim.world.nowNs();
        stopNs = Math.min(stopNs, endNs);
        held = held.with(Contents.of(sim, this));
        heldAlone = withoutCopies(held);
        sim.copies.onEnd(this);
        // A draining node may take over and pass on what it had neither at the beginning nor at the end.
        sim.daemons.values().stream()
                .filter(other -> other.draining != null && other.end == null)
                .forEach(other -> other.held =
                        other.held.with(new Contents(Contents.of(sim, other).messages(), Set.of(), Set.of())));
        if (wasKilled() && sim.nodes().stream().anyMatch(SimNode::isDraining)) {
            // Its last answers are still on their way, and a draining node removes the jobs that they confirm.
            Contents messages = new Contents(held.messages(), Set.of(), Set.of());
            sim.world.after(
                    World.MS + sim.timeline.delayNs(ip), () -> heldAlone = heldAlone.with(withoutCopies(messages)));
        }

        if (draining != null) {
            draining.end(endNs);
        }
        if (how == Kind.DRAIN) {
            sim.note(host.name() + " has exited");
        }
        if (how == Kind.VANISH) {
            host.vanish();
        } else {
            host.exit();
        }
    }

    private Contents withoutCopies(Contents contents) {
        return sim.daemons.values().stream()
                .filter(other -> other.end == null && !other.hasLeft())
                .map(other -> other.isSidecar ? Contents.of(sim, other).logsOnly() : Contents.of(sim, other))
                .reduce(contents, Contents::without);
    }

    /** Whether no running daemon has it as a member. It then only awaits its last acknowledgements. */
    private boolean hasLeft() {
        return draining != null
                && started.succeeded()
                && sim.daemons.values().stream()
                        .filter(other -> other != this && other.endNs >= sim.world.nowNs())
                        .flatMap(other -> Stores.of(other.host, "NoteExchange").stream())
                        .map(notes -> (NotePeers) Stores.field(notes, "peers"))
                        .noneMatch(peers -> peers.isMember(node().id()));
    }

    long backlogBytes() {
        return Math.min(node().settings().jobs().backlogBytes(), sim.memoryBytes / 3);
    }

    /** What its log holds however short memory is; less at an heir. */
    long logBytes() {
        return Math.min(node().settings().history().logBytes(), sim.memoryBytes * (draining == null ? 4 : 1) / 10);
    }

    /** Whether its data directory still exists. */
    boolean keepsDisk() {
        return hasDisk && diskLostNs == Timeline.OPEN;
    }

    boolean wasKilled() {
        return end == Kind.KILL || end == Kind.VANISH;
    }

    double metric(String name, String... labels) {
        double sum = 0;
        String plain = name.endsWith("_total") ? name.substring(0, name.lastIndexOf('_')) : name;
        for (Meter meter : part(node(), MeterRegistry.class).getMeters()) {
            String own = meter.getId().getName();
            boolean matches =
                    own.length() == plain.length() && own.replace('.', '_').equals(plain);
            for (int i = 0; matches && i < labels.length; i += 2) {
                matches = labels[i + 1].equals(meter.getId().getTag(labels[i]));
            }
            sum += matches ? host.call(() -> meter.measure().iterator().next().getValue()) : 0;
        }
        return sum;
    }

    @Override
    public String toString() {
        return host.name();
    }

    /** Reads a field of the node, which costs no virtual time and works while it is paused. */
    private static <T> T part(Node node, Class<T> type) {
        try {
            Field field = Arrays.stream(Node.class.getDeclaredFields())
                    .filter(any -> type.isAssignableFrom(any.getType()))
                    .findFirst()
                    .orElseThrow();
            field.setAccessible(true);
            return type.cast(field.get(node));
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
