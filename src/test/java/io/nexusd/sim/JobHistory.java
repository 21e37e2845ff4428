package io.nexusd.sim;

import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.sim.world.Calls;
import io.nexusd.sim.world.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** When each job was granted, and which daemons had its lease or its end. With {@link Contents}, the only part of the job rules that knows classes of the daemon. */
final class JobHistory implements Calls.Observer {
    /** Something that a daemon has had from a moment on. */
    record Held(Daemon by, long sinceNs) {}

    /**
     * An owner has given a job to the node of a worker, or has replaced it with a successor.
     *
     * @param ends the servers that had the end of the job at this moment
     */
    record Grant(Daemon owner, Identity job, String node, long atNs, List<Held> ends) {
        boolean isReplacement() {
            return node.isEmpty();
        }
    }

    /** The node of a worker has got a job, after this many deliveries. */
    record Lease(Daemon by, long sinceNs, int deliveries, boolean isClaim) {}

    /** The place of a job. An operator's retry or move gives its successor another one. */
    record Identity(SegmentId segment, int slot) {}

    /** The events of one job in one group, each list in the order of time. */
    static final class Events {
        final List<Grant> grants = new ArrayList<>();

        /** By the successor, how its predecessor was replaced. */
        final Map<Identity, Grant> replacements = new HashMap<>();

        /** The nodes of workers that got the job, by a grant or a claim. */
        final List<Lease> leases = new ArrayList<>();

        /** The nodes at which a worker has acknowledged the job. */
        final List<Held> acknowledgements = new ArrayList<>();

        /** The owners that have learned of the end. */
        final List<Held> completions = new ArrayList<>();

        /** The other daemons that had the job in memory when an owner learned of the end. */
        private final List<Held> replicas = new ArrayList<>();
    }

    private record Key(Ledger.Group group, Publication job) {}

    private final Simulation sim;
    private final Map<Key, Events> byJob = new HashMap<>();
    private final Map<JobId, Events> byId = new HashMap<>();

    /** The last successor, and how its predecessor was replaced. */
    private JobCopy successor;

    private Grant replacement;

    /** The rows of the jobs that have got a successor. */
    private final Set<StoredJobs.Place> replaced = new HashSet<>();

    JobHistory(Simulation sim) {
        this.sim = sim;
    }

    Events of(Ledger.Group group, Publication job) {
        return byJob.computeIfAbsent(new Key(group, job), first -> new Events());
    }

    @Override
    public void onCall(Host process, String method, Object first, Object second) {
        Held now = new Held(sim.daemons.get(process.name()), sim.world.nowNs());
        if (first instanceof JobCopy job && second instanceof Place predecessor) {
            successor = job;
            replacement = grant(now, job, predecessor, "");
            replaced.add(rowOf(predecessor));
        } else if (first instanceof Segment segment && second instanceof JobCopy job) {
            if (job.equals(successor)) {
                of(job.id(), job.message()).replacements.put(new Identity(segment.id, segment.size()), replacement);
            }
        } else if (first instanceof Job job && second instanceof NodeId node) {
            of(job.id, job.message()).grants.add(grant(now, job.copy(), job.place(), node.value()));
        } else if (first instanceof Job job) {
            onCompletion(now, job);
        } else if (second instanceof JobCopy job) {
            of(job.id(), job.message())
                    .leases
                    .add(new Lease(now.by, now.sinceNs, job.deliveries(), method.equals("Leases.acceptClaimed")));
        } else if (second instanceof JobOutcome outcome
                && outcome.result() == JobOutcome.Result.DONE
                && byId.containsKey(outcome.job())) {
            byId.get(outcome.job()).acknowledgements.add(now);
        }
    }

    boolean wasReplaced(StoredJobs.Place row) {
        return replaced.contains(row);
    }

    private static StoredJobs.Place rowOf(Place job) {
        SegmentId segment = job.segment().id;
        return new StoredJobs.Place(
                segment.series().name() + " " + segment.series().group(),
                2 * ((long) segment.index() * Segment.JOBS + job.slot()));
    }

    private Events of(JobId id, Packed message) {
        return byId.computeIfAbsent(id, first -> of(sim.ledger.group(id.group()), sim.ledger.find(message.unpack())));
    }

    private void onCompletion(Held now, Job job) {
        Events events = of(job.id, job.message());
        events.completions.add(now);
        sim.daemons.values().stream()
                .filter(other -> other.end == null && !other.equals(now.by) && hasJob(other, job.place()))
                .forEach(other -> events.replicas.add(new Held(other, now.sinceNs)));
    }

    /** A replica has the end once it has deleted its copy after the completion, and a disk keeps that knowledge for the next process. */
    private Grant grant(Held now, JobCopy job, Place place, String node) {
        Events events = of(job.id(), job.message());
        List<Held> ends = new ArrayList<>(events.completions);
        if (!ends.isEmpty()) {
            events.replicas.stream()
                    .filter(replica -> !hasJob(replica.by, place) && !replica.by.hasDisk)
                    .forEach(ends::add);
            Publication publication = sim.ledger.find(job.message().unpack());
            long completedNs = ends.get(0).sinceNs;
            sim.nodes().stream()
                    .filter(SimNode::isUp)
                    .forEach(machine -> machine.stored.deletedNs(publication).stream()
                            .filter(deletedNs -> deletedNs >= completedNs)
                            .forEach(deletedNs -> ends.add(new Held(machine.daemon(), deletedNs))));
        }
        return new Grant(now.by, new Identity(place.segment().id, place.slot()), node, now.sinceNs, ends);
    }

    private static boolean hasJob(Daemon daemon, Place job) {
        return Contents.hasJob(daemon, job.segment().id, job.slot());
    }
}
