package io.nexusd.sim.world;

import io.netty.resolver.DefaultAddressResolverGroup;
import io.nexusd.sim.load.SimLoader;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** The virtual time and the events of one simulation. Everything in it runs on the thread that created it, in an order that the seed decides. */
public final class World {
    public static final long MS = 1_000_000;

    /** The time that a task takes, so that code which polls the clock makes progress. */
    private static final long TASK_NS = 2_000;

    /** Null between simulations. */
    static World current;

    private record Event(long atNs, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNs == other.atNs ? Long.compare(number, other.number) : Long.compare(atNs, other.atNs);
        }
    }

    final Thread owner = Thread.currentThread();
    final Hashes hashes = new Hashes();

    /** For the simulated programs. Separate from the timing, so that a further draw changes little else. */
    final SplittableRandom chance;

    final SplittableRandom timing;

    private final long seed;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Journal journal = new Journal(this);
    private final Network network = new Network(this);
    private final Map<String, SimDisk> disks = new HashMap<>();
    private long nowNs;
    private long scheduled;
    private int boundDivisor = 1;

    /** The loop whose task runs; null for the script. */
    Loop running;

    Calls.Observer observer = (process, method, first, second) -> {};

    /** Begins a simulation, which ends the previous one. */
    public World(long seed) {
        if (World.class.getClassLoader() != SimLoader.INSTANCE) {
            throw new IllegalStateException("a simulation needs the annotation @Simulated on its test class");
        }
        this.seed = seed;
        timing = new SplittableRandom(seed);
        chance = timing.split();
        makeCurrent(this);
    }

    private static void makeCurrent(World world) {
        current = world;
        // It refers to the loops of earlier simulations.
        DefaultAddressResolverGroup.INSTANCE.close();
        Counters.restart();
    }

    /** Releases the memory of the simulation. */
    public static void end() {
        makeCurrent(null);
    }

    /** Writes the events of the simulation to a file, and returns the last ones. */
    public static String report(String name) {
        return current == null ? "" : "seed " + current.seed + ", " + current.journal.report(name + "-" + current.seed);
    }

    public long nowNs() {
        return nowNs;
    }

    public Journal journal() {
        return journal;
    }

    /** The disk of the machine with this address. */
    public SimDisk disk(String ip) {
        return disks.computeIfAbsent(ip, machine -> new SimDisk());
    }

    public void setBoundDivisor(int divisor) {
        boundDivisor = divisor;
    }

    /** Returns the value of a bound in the present simulation. The rewriter passes each use of a bound through it. */
    public static long bound(long real) {
        return current == null ? real : Math.min(real, Math.max(2, real / current.boundDivisor));
    }

    public static int bound(int real) {
        return (int) bound((long) real);
    }

    public void observe(Calls.Observer calls) {
        observer = calls;
    }

    public Network network() {
        return network;
    }

    /** Runs an action after a delay, outside of any process. */
    public void after(long delayNs, Runnable action) {
        events.add(new Event(nowNs + Math.max(0, delayNs), scheduled++, action));
    }

    /** Runs events until a condition holds or a time has passed; returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, long limitNs) {
        long endNs = nowNs + limitNs;
        while (!events.isEmpty() && events.peek().atNs <= endNs) {
            if (condition.getAsBoolean()) {
                return true;
            }
            Event next = events.remove();
            nowNs = Math.max(nowNs, next.atNs);
            next.action.run();
        }
        if (condition.getAsBoolean()) {
            return true;
        }
        nowNs = Math.max(nowNs, endNs);
        return false;
    }

    /** A number that differs between two runs unless their events and traffic were the same. */
    public long fingerprint() {
        return (31 * nowNs + scheduled) * 31 + network.checksum.getValue();
    }

    void onTask() {
        nowNs += TASK_NS;
    }
}
