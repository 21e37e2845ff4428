package io.nexusd.sim;

import io.nexusd.sim.load.HotSwap;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Faults that the random runs must find. Each replaces one piece of the source of a class, and keeps its methods and lambdas. */
enum PlantedFault {
    REPLICA_NEVER_TAKES_OVER("core/jobs/replication/Assignments", "claim(sync);", ""),
    NEW_REPLICA_GETS_NO_OLD_JOBS("core/jobs/replication/Repairs", "begin(link, sync);", ""),
    JOB_IS_CONFIRMED_BEFORE_ITS_COPY(
            "core/jobs/replication/Durability",
            "boolean isAnswered = spans.areAnswered(count);",
            "boolean isAnswered = true;"),
    COPY_IS_DELETED_WITHOUT_ACKNOWLEDGEMENTS(
            "core/jobs/replication/Assignments", "sync.mayRelease(self) &&", "!assignment.names(self) &&"),
    ENDS_STAY_WITH_THE_OWNER(
            "core/jobs/replication/Replication",
            "table.end(segment, slot);\n            syncs.onChanged(syncs.of(segment));",
            "table.end(segment, slot);"),
    STANDBY_IS_NEVER_REPLACED("core/cluster/Standby", "!exists() && isWanted", "serial == 0 && isWanted"),
    DRAIN_KEEPS_ITS_JOBS("core/jobs/replication/Assignments", "closed(sync) ? choice.heirOf(sync) : null", "null"),
    LEASES_OF_A_DEAD_NODE_STAY("core/jobs/JobNode", "grants.onDown(peer);", ""),

    LEASE_ENDS_WITH_ITS_NODE(
            "core/jobs/dispatch/LeaseCalls", "workers.find(claimed.handle())", "workers.find(NO_WORKER)"),
    REPLICAS_ARE_NOT_STORED("core/jobs/segment/SegmentTable", "if (toDisk) {", "if (false) {"),
    MOVE_IGNORES_A_RUNNING_KEY("core/jobs/operations/JobTask", "place, isKeyBusy(job));", "place, false);"),
    IDS_HAVE_NO_REPLICA("core/jobs/replication/IdStore", "replicate.accept(written);", ""),
    HOLDER_BEGINS_BEFORE_THE_HANDOVER(
            "core/jobs/keys/KeyHolders",
            "claim.isComplete = claim.isReady && !haveOthersKeys;",
            "claim.isComplete = true;"),
    RETRY_RELEASES_ITS_KEY(
            "core/jobs/store/KeyQueues",
            "wanted == State.CLOSED ||",
            "wanted == State.CLOSED || job.status.deliveries() > 0 ||"),
    NODE_LOST_IS_NOT_REPORTED(
            "core/session/resume/CatchUp",
            "!cursor.isReported(origin, isLost ? found.lostSince() : found.evictedThrough())",
            "!isLost"),
    DRAIN_DROPS_INHERITED_LOGS("core/replay/LogHandover", "offer(new Parcel(List.of(log), false))", "unsent.size()"),
    LOGS_LAST_15_SECONDS("core/replay/LogStore", ".ago(limits.logAgeNs())", ".ago(15_000_000_000L)"),
    DRAIN_DROPS_ITS_OWN_LOG("core/replay/LogHandover", "offer(new Parcel(ownLog(), false));", ""),
    TOPIC_HAS_NO_WITNESS("core/replay/OriginNews", "witnesses.onAnnounced();", ""),
    RECOVERY_REPEATS_MESSAGES("core/replay/Cursor", "return isNew;", "return true;"),
    RECOVERY_REVERSES_MESSAGES(
            "core/session/resume/CatchUp", "all.sort(BY_NUMBER);", "all.sort(BY_NUMBER.reversed());"),

    NAME_HAS_NO_STANDBY("core/roaming/InheritedNames", "copies.apply(holder, note);", ""),
    STANDBY_DROPS_NAMES(
            "core/roaming/InheritedNames", "copies.take(holder).stream()", "copies.take(holder).stream().skip(1)"),
    SESSION_MOVES_WITHOUT_MESSAGES("core/roaming/Parcels", "state, messages,", "state, List.of(),"),
    DRAIN_DROPS_SESSIONS(
            "core/roaming/Holdings",
            "transfers.place(preferRoom(this::suits), () -> removeFirst(orphans));",
            "leaving.clear(); orphans.clear(); transfers.place(preferRoom(this::suits), () -> removeFirst(orphans));"),

    JOB_IS_CONFIRMED_BEFORE_ITS_COMMIT(
            "core/jobs/replication/Durability", "write.run();", "write.run(); hasDiskAnswered = true;"),
    JOBS_ARE_NOT_STORED("core/jobs/replication/Replication", "table.write(segment, slot);", ""),
    RETAINED_IS_CONFIRMED_BEFORE_ITS_COMMIT(
            "core/retained/RetainedMessages", ": disk.committed();", ": Future.succeededFuture();"),
    SESSIONS_ARE_NOT_STORED("core/session/storage/Journal", "put(HEAD, SessionRowCodec.encode(head));", ""),

    DEAD_MEMBER_STAYS(
            "mesh/gossip/FailureDetector",
            "Math.max(table.peerTimeoutMs(), DEAD_INTERVALS",
            "Math.max(86_400_000, DEAD_INTERVALS"),
    RETURNING_MEMBER_IS_NOT_ASKED(
            "core/replay/OriginMerge", "isInterrupted = isGreeting && isOfSender;", "isInterrupted = false;"),
    RETAINED_IS_NOT_REPAIRED(
            "core/retained/RetainedMessages", "sync.onPeerDiffers(peer, hash, System.nanoTime());", "");

    private final String type;
    private final String original;
    private final String faulty;

    PlantedFault(String type, String original, String faulty) {
        this.type = type;
        this.original = original;
        this.faulty = faulty;
    }

    /** Any fault changes the timing of a run, which can bring out a failure of the jobs that a fault of roaming cannot cause. */
    boolean explains(String failure) {
        return !type.startsWith("core/roaming/") || failure.contains(Subsystem.SESSIONS.label());
    }

    private Path file() {
        return Path.of("src/main/java/io/nexusd", type + ".java");
    }

    /** The source of the class with the fault. */
    String source() throws IOException {
        String[] around = Files.readString(file()).split(Pattern.quote(original), -1);
        if (around.length != 2) {
            throw new IOException(file() + " must contain '" + original + "' once; adapt the fault");
        }
        return String.join(faulty, around);
    }

    /** Puts the fault into the running JVM. */
    void plant() throws IOException {
        load(compile());
    }

    void remove() throws IOException {
        load(Path.of("target", "classes"));
    }

    private void load(Path classes) throws IOException {
        String name = "io/nexusd/" + type;
        Map<String, byte[]> code = new HashMap<>();
        Path outer = classes.resolve(name);
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(outer.getParent(), outer.getFileName() + "{,$*}.class")) {
            for (Path file : files) {
                code.put(
                        classes.relativize(file)
                                .toString()
                                .replace(".class", "")
                                .replace('/', '.'),
                        Files.readAllBytes(file));
            }
        }
        HotSwap.replace(code);
    }

    private Path compile() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "planted")), name());
        Path source = Files.writeString(directory.resolve(file().getFileName()), source());
        if (ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-encoding",
                                "UTF-8",
                                "-d",
                                directory.toString(),
                                source.toString())
                != 0) {
            throw new IOException(source + " does not compile; adapt the fault");
        }
        return directory;
    }
}
