package io.nexusd.core.jobs.service;

import io.nexusd.core.cluster.Drainable;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.model.DrainPhase;
import io.nexusd.telemetry.Meters;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of a draining node, and its replicas of the jobs of others. */
public record JobDrain(JobService jobs) implements Drainable {
    private static final Logger LOG = LoggerFactory.getLogger(JobDrain.class);

    @Override
    public void handOver(int withinMs) {
        jobs.handOver();
    }

    @Override
    public void proceed(DrainPhase phase) {
        if (phase != DrainPhase.HANDOVER) {
            jobs.node().proceed(phase);
        }
    }

    @Override
    public Optional<String> pending(boolean mayGetHeir) {
        if (jobs.awaitsGroups()) {
            return Optional.of("a new member to state its groups");
        }
        if (!mayGetHeir || jobs.node().isHandedOver()) {
            return Optional.empty();
        }
        return Optional.of(
                jobs.node().replication().whereabouts().hasOnlyReplicas()
                        ? "another server for the replicas of other nodes' jobs; add a server, or stop this one and leave those jobs with one copy"
                        : "a server with a data directory and room for the jobs (data.max-bytes)");
    }

    @Override
    public void reportLeftovers(boolean isOnDisk, Drainable.Losses losses) {
        jobs.logMoves();
        JobNode node = jobs.node();
        long onlyHere = node.replication().whereabouts().onlyHere();
        if (!isOnDisk) {
            long unread = Math.min(onlyHere, node.spilled());
            losses.add(Meters.Unplaced.JOBS, onlyHere - unread, "they are lost");
            if (unread > 0) {
                LOG.warn(
                        "jobs stay in a data directory that fails; repair it and start this node again jobs={}",
                        unread);
            }
        } else if (node.open() > 0) {
            LOG.info(
                    "jobs stay in the data directory until this node starts again jobs={} replicated={}",
                    node.open(),
                    Math.max(0, node.open() - onlyHere));
        }
        if (!isOnDisk && node.replication().whereabouts().hasReplicas()) {
            LOG.warn("jobs of other nodes lose their second copy bytes={}", node.copyBytes());
        }
    }
}
