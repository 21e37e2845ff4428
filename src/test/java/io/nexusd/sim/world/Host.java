package io.nexusd.sim.world;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.transport.Transport;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A process on a machine of its own, with its clocks, threads and sockets. While it is paused, its kernel still accepts and receives. */
public final class Host implements Executor {
    /** The memory budget of a daemon in a container of 512 MiB. */
    public static final long POD_BYTES = 179L << 20;

    final World world;
    long tasks;
    long socketWrites;
    long wakeUps;
    long dials;

    /** By machine, when it was last dialed. */
    final Map<String, Long> dialedNs = new HashMap<>();

    long taskCostNs;
    final InetAddress address;
    final long bootNs;
    final int processors;
    final long memoryBytes;
    final List<Loop> loops = new ArrayList<>();
    final Set<Socket> sockets = new LinkedHashSet<>();
    final Map<Integer, ListenerChannel> listeners = new HashMap<>();
    final Map<String, Object> stores = new HashMap<>();
    private final String name;
    private final Loop main;
    long wallOffsetNs;

    /** The name of the process from which data came last. */
    String lastSender = "";

    long receivedBytes;

    private boolean isAlive = true;
    private boolean isPaused;

    /** Starts a process. It takes over the address from one that has ended. */
    public Host(World world, String name, String ip, long memoryBytes) {
        this.world = world;
        this.name = name;
        this.memoryBytes = memoryBytes;
        address = NetUtil.createInetAddressFromIpAddressString(ip);
        bootNs = world.timing.nextLong(TimeUnit.DAYS.toNanos(1));
        // From three on, links have event loops of their own.
        processors = 1 + 2 * world.timing.nextInt(2);
        main = new Loop(this, null, FastThreadLocalThread::new);
        world.network().attach(this);
    }

    public String name() {
        return name;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    public String lastSender() {
        return lastSender;
    }

    public Transport transport() {
        return new TransportInternal("simulated", true, null, new SimTransport(this));
    }

    /** The main thread. */
    public EventLoop loop() {
        return main;
    }

    /** Runs code on the main thread at once. */
    public <T> T call(Supplier<T> code) {
        return main.call(code);
    }

    @Override
    public void execute(Runnable task) {
        main.execute(task);
    }

    /** Runs a task on the main thread after a delay. */
    public void after(long delayNs, Runnable task) {
        world.after(delayNs, () -> execute(task));
    }

    public void stepWallClock(Duration step) {
        wallOffsetNs += step.toNanos();
    }

    public boolean isAlive() {
        return isAlive;
    }

    public boolean isRunning() {
        return isAlive && !isPaused;
    }

    public void pause() {
        isPaused = true;
    }

    /** Makes each thread rest for this time for each of its tasks, as if it were short of CPU time. Zero ends that. */
    public void throttle(Duration perTask) {
        taskCostNs = perTask.toNanos();
        loops.forEach(Loop::endRest);
    }

    public void resume() {
        isPaused = false;
        loops.forEach(Loop::wake);
    }

    /** Ends the process; its kernel closes the sockets. */
    public void exit() {
        isAlive = false;
        loops.clear();
        listeners.clear();
        List.copyOf(sockets).forEach(Socket::close);
    }

    /** Turns the machine off: nothing answers at its address until another process starts there. */
    public void vanish() {
        world.network().detach(this);
        List.copyOf(sockets).forEach(Socket::forget);
        exit();
    }

    /** Resets the connections to a machine, as a firewall that loses its state does. */
    public void resetConnections(String ip) {
        for (Socket socket : List.copyOf(sockets)) {
            if (socket.remote.getAddress().getHostAddress().equals(ip)) {
                socket.breakConnection();
            }
        }
    }

    /** The number of open connections with a machine. */
    public long connections(String ip) {
        return sockets.stream()
                .filter(socket -> socket.remote.getAddress().getHostAddress().equals(ip))
                .count();
    }

    /** Whether it has a connection with a machine that was opened before a moment. */
    public boolean isConnectedSince(String ip, long sinceNs) {
        return sockets.stream()
                .anyMatch(socket -> socket.openedNs <= sinceNs
                        && socket.remote.getAddress().getHostAddress().equals(ip));
    }

    /** The number of tasks that its event loops were given. */
    public long tasks() {
        return tasks;
    }

    /** The number of system calls that have written to its sockets. */
    public long socketWrites() {
        return socketWrites;
    }

    /** How often one of its threads has run after sleeping for a millisecond or more. */
    public long wakeUps() {
        return wakeUps;
    }

    /** The number of connections that it has tried to open. */
    public long dials() {
        return dials;
    }

    public boolean hasDialed(String ip, long sinceNs) {
        return dialedNs.getOrDefault(ip, -1L) >= sinceNs;
    }
}
