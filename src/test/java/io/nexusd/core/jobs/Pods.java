package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.SECOND;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.intake.PendingPublish;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.Bytes;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.sim.world.Host;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/** Three servers of a {@link JobMesh} with disks and the limits of default pods, for measurements. All their work is on the calling thread. */
final class Pods {
    static final int SERVERS = 3;

    /** A worker gives up each job with this header. */
    static final String FAILS = "fails";

    /** The size of a job in memory, with a payload of about 200 bytes. */
    private static final int JOB_BYTES = 512;

    private static final int CREDIT = 256;

    /** Less than a freeze. */
    private static final long QUIET_STEP_NS = 2_000_000_000L;

    /** The sums of all nodes, in bytes. */
    record Memory(long heap, long charged, long rows) {}

    final JobMesh mesh = new JobMesh();
    final List<MeshNode> servers = new ArrayList<>();
    private final int groups;
    private final Map<MeshNode, List<Long>> workers = new HashMap<>();
    private boolean hasWorkers;
    long published;
    long confirmed;
    long done;
    long failed;

    Pods(int groups) {
        this.groups = groups;
        mesh.pageRows = 4096;
        mesh.maxTurns = 1_000_000;
        // By default, a failed job stays.
        mesh.rules.failedRetentionDays = 36_500;
        mesh.rules.backlogBytes = Shares.jobs(Host.POD_BYTES);
        mesh.rules.maxIds = (int) (Shares.jobIds(Host.POD_BYTES) / IdTable.ENTRY_BYTES);
        IntStream.range(0, groups).forEach(group -> mesh.rules.declare(filter(group), ""));
        IntStream.range(0, SERVERS).forEach(i -> servers.add(mesh.withDisk("server" + i)));
        mesh.pass(6 * SECOND);
    }

    static String filter(int group) {
        return "$share/g" + group + "/t/" + group;
    }

    /** The CPU time of this thread for an action, which leaves out garbage collection and compilation. */
    static long cpuNs(Runnable action) {
        long beforeNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        action.run();
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beforeNs;
    }

    /** Publishes a job as the daemon does, without advancing the node. */
    void publish(MeshNode node, int group, String... headers) {
        node.jobBytes = JOB_BYTES;
        Envelope message = node.message("t/" + group, headers);
        JobOptions options = JobOptions.of(message);
        List<String> takers =
                node.node.admissions().planWithoutRoom(message, options).takers();
        published++;
        node.isAwake = true;
        node.node.submitter().submit(new PendingPublish(message, options, takers, false, () -> 0, answer -> {
            if (answer.refusal().isPresent()) {
                throw new IllegalStateException(answer.refusal().get().reason());
            }
            confirmed++;
        }));
    }

    /** Gives each group a worker, at the servers in turn. A restarted server gets its workers again. */
    void startWorkers() {
        hasWorkers = true;
        IntStream.range(0, SERVERS).forEach(this::startWorkers);
    }

    private void startWorkers(int server) {
        MeshNode node = servers.get(server);
        Map<Long, Integer> credits = new HashMap<>();
        for (int group = server; group < groups; group += SERVERS) {
            node.node.members().addWorker(group + 1, List.of(filter(group)), Optional.empty());
            credits.put(group + 1L, CREDIT);
        }
        workers.put(node, List.copyOf(credits.keySet()));
        node.node.onReported(new Jobs.Reported(credits, List.of()));
        node.wake();
    }

    /** Lets the workers end jobs until they get no more. */
    void work() {
        mesh.settle();
        while (servers.stream().anyMatch(node -> !node.effects.leases.isEmpty())) {
            servers.forEach(this::endJobs);
            mesh.settle();
        }
        mesh.nodes.forEach(Pods::forgetRecords);
    }

    private void endJobs(MeshNode node) {
        List<Jobs.LeaseEnd> ends = new ArrayList<>();
        for (RecordedEffects.Lease lease : node.effects.leases) {
            boolean fails = !lease.job().message().header(Bytes.utf8(FAILS)).isEmpty();
            failed += fails ? 1 : 0;
            done += fails ? 0 : 1;
            ends.add(new Jobs.LeaseEnd(
                    lease.id(),
                    fails ? Result.FAILED : Result.DONE,
                    lease.job().deliveries() + 1,
                    0,
                    fails ? "oops" : ""));
        }
        node.effects.leases.clear();
        node.node.onReported(new Jobs.Reported(Map.of(), ends));
        node.isAwake = true;
    }

    private static void forgetRecords(MeshNode node) {
        node.received.clear();
        node.effects.moves.clear();
        node.effects.events.clear();
        node.disk.reads.clear();
    }

    /** Lets time pass with ticks and working workers, and fails unless a condition holds within two minutes. */
    void await(String what, BooleanSupplier condition) {
        work();
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps == 1200) {
                throw new IllegalStateException("waited two minutes for " + what);
            }
            mesh.pass(100);
            work();
        }
    }

    void awaitConfirmations() {
        await("the confirmations", () -> confirmed == published);
    }

    /** Lets whole seconds pass with their ticks. */
    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            mesh.pass(SECOND);
            work();
        }
    }

    /** Lets time pass without ticks, and so that no node takes it for a freeze. */
    void skip(long ms) {
        for (long leftNs = ms * 1_000_000; leftNs > 0; leftNs -= QUIET_STEP_NS) {
            mesh.nowNs += Math.min(leftNs, QUIET_STEP_NS);
            mesh.nodes.forEach(node -> node.node.onActive());
        }
    }

    /** Drains a server, and starts its next process. */
    void replace(int server) {
        MeshNode old = servers.get(server);
        workers.getOrDefault(old, List.of()).forEach(old.node.members()::remove);
        mesh.beginDrain(old);
        old.node.proceed(DrainPhase.HANDOVER);
        old.wake();
        await("a handover", old.node::isHandedOver);
        old.hasLeft = true;
        mesh.kill(old);
        restart(server);
    }

    /** Starts the next process of a server that has ended, and waits until it has all that it is to have. */
    void restart(int server) {
        workers.remove(servers.get(server));
        servers.set(server, mesh.restart(servers.get(server)));
        if (hasWorkers) {
            startWorkers(server);
        }
        await("a start", servers.get(server).node.replication()::isComplete);
        run(2);
    }

    Memory memory() {
        work();
        List<ParkedRows> parked =
                servers.stream().map(node -> ParkedRows.of(node.disk)).toList();
        long heap = liveHeap();
        parked.forEach(ParkedRows::putBack);
        return new Memory(
                heap,
                mesh.nodes.stream().mapToLong(node -> charged(node.node)).sum(),
                parked.stream().mapToLong(ParkedRows::bytes).sum());
    }

    /** The size of the reachable objects. The used heap also has the gaps that a collection leaves, which vary by a megabyte. */
    static long liveHeap() {
        return classHistogram()
                .lines()
                .map(line -> line.trim().split(" +", -1))
                .filter(words -> words[0].matches("\\d+:") && !words[3].contains("jdk.internal.vm.Filler"))
                .mapToLong(words -> Long.parseLong(words[2]))
                .sum();
    }

    private static String classHistogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException("this JVM gives no class histogram; measure with OpenJDK", e);
        }
    }

    /** What {@code JobService} charges to the memory budget. */
    private static long charged(JobNode node) {
        return node.bytes()
                + node.copyBytes()
                + node.replication().overheadBytes()
                + node.groupBytes()
                + node.operations().bytes();
    }

    long segments() {
        return servers.stream().mapToLong(node -> node.segments().all().size()).sum();
    }
}
