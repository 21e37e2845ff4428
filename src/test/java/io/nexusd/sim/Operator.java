package io.nexusd.sim;

import com.google.protobuf.MessageLite;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.transport.grpc.ServiceNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** Gives one command at a time, each to any node, and does not wait for it. */
final class Operator {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Simulation sim;
    private final Random random;

    /** Null before the first, like its client. */
    private GrpcCall<ActionResult> command;

    private GrpcClient client;
    private Duration since = Duration.ZERO;

    Operator(Simulation sim, Random random) {
        this.sim = sim;
        this.random = random;
    }

    boolean isWaiting() {
        return command != null && command.status() == null;
    }

    /** Chooses the node for the next command; false if none runs, or the last command is still open. */
    boolean connect() {
        if (isWaiting() && sim.now().minus(since).compareTo(TIMEOUT) < 0) {
            return false;
        }
        Optional<SimNode> node = sim.select(sim.anyOrder(random)).stream()
                .filter(SimNode::isStarted)
                .findFirst();
        node.ifPresent(chosen -> client = chosen.client());
        return node.isPresent();
    }

    void call(String method, String group, MessageLite.Builder request, Consumer<ActionResult> onComplete) {
        if (isWaiting()) {
            command.cancel();
        }
        sim.world.journal().add("operator", method + " " + group);
        since = sim.now();
        command = client.open(ServiceNames.path(ServiceNames.ADMIN, method), ActionResult.parser(), result -> {
            sim.world
                    .journal()
                    .add("operator", method + " complete=" + result.getComplete() + " jobs=" + result.getJobs());
            if (result.getComplete()) {
                onComplete.accept(result);
            }
        });
        command.send(List.of(request.build()));
        command.halfClose();
    }
}
