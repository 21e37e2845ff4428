package io.nexusd.sim;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.WhenFull;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.Host;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A process with the Java client, on a machine that no cut between nodes affects. Only the asynchronous methods of the client work. */
public final class Application {
    private static final int OUTBOX_MESSAGES = 1_000_000;

    final Host host;
    private final Simulation sim;
    private final NexusdClient client;

    Application(Simulation sim, Host host, List<SimNode> nodes) {
        this.sim = sim;
        this.host = host;
        client = host.call(() -> NexusdClient.builder(SimNode.addresses(nodes, SimNode.APP_PORT))
                .clientId(host.name())
                .outbox(OUTBOX_MESSAGES, Integer.MAX_VALUE, WhenFull.FAIL)
                .connect());
    }

    /** Calls the client, and returns at once. */
    public <T> T call(Function<NexusdClient, T> call) {
        return host.call(() -> call.apply(client));
    }

    /** Calls the client, and waits for the result. */
    public <T> T await(Function<NexusdClient, CompletionStage<T>> call) {
        CompletableFuture<T> result = call(call).toCompletableFuture();
        sim.await("a call of " + host.name(), result::isDone);
        return result.join();
    }

    /** Closes the client, and then exits. */
    public void close() {
        sim.note("close " + host.name());
        sim.timeline.mark(Kind.WORKER, host.name());
        call(NexusdClient::closeAsync).thenRun(host::exit);
    }

    public void kill() {
        sim.note("kill " + host.name());
        sim.timeline.mark(Kind.WORKER, host.name());
        host.exit();
    }

    /** Turns the machine off: its connection falls silent. */
    public void vanish() {
        sim.note("turn off " + host.name());
        sim.timeline.mark(Kind.WORKER, host.name());
        host.vanish();
    }

    /** Resets its connection, so that the client connects again. */
    public void breakConnection() {
        sim.note("break the connection of " + host.name());
        sim.timeline.mark(Kind.WORKER, host.name());
        sim.nodes().forEach(node -> host.resetConnections(node.ip()));
    }

    public Fault pause() {
        host.pause();
        return sim.fault("pause " + host.name(), sim.timeline.begin(Kind.PAUSE, host.name()), host::resume);
    }

    /** The daemon from which it has heard last; null before the first. */
    Daemon daemon() {
        return sim.daemons.get(host.lastSender());
    }
}
