package io.nexusd.storage;

import io.micrometer.core.instrument.Counter;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Storage;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the data directory, which it uses on a thread of its own. It is deployed only with {@code data.dir}. */
public final class StorageVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(StorageVerticle.class);
    private static final long TICK_MS = 1000;
    /** A disk that ends no operation for so many ticks hangs. A pause of the process takes one tick, however long it is. */
    private static final int STALLED_TICKS = 5;

    private static final Storage.Room STALLED = new Storage.Room(
            Optional.of("the disk of this node is stalled: it has not answered for " + STALLED_TICKS
                    + " seconds; try again later or use another node, and check the disk of data.dir"),
            true,
            Map.of());

    /** The verticles of a node stop at the same time, so others may still ask. That is no fault of the disk. */
    private static final String CLOSED = "the data directory is closed";

    /** A directory that is full may change between refusing and accepting with every commit. */
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** A failed read counts for this long, because no further read may come. A reader that still waits repeats its read earlier. */
    private static final long READ_FAILURE_NS = TimeUnit.MINUTES.toNanos(1);

    private record Maintained(Database.Usage usage, boolean isDeleting) {}

    private final Bus bus;
    private final Meters meters;

    /** Read by scrapes on other threads. */
    private final AtomicLong bytes = new AtomicLong();

    private final AtomicLong maxBytes = new AtomicLong();
    private final AtomicLong refusing = new AtomicLong();
    private final AtomicLong stalled = new AtomicLong();
    private final AtomicLong slow = new AtomicLong();
    private final SlowDisk slowDisk = new SlowDisk();

    /** Used on the thread. */
    private final Measuring measuring = new Measuring();

    private Settings settings;
    private WorkerExecutor thread;
    private Database database;
    private Counter repairCounter;
    private long awayMs;
    private long jobBytes;
    private long volumeBytes;
    private Storage.Room room = Storage.Room.ENOUGH;
    private Storage.Room announced = room;
    private Optional<String> writeFailure = Optional.empty();
    private Optional<String> readFailure = Optional.empty();
    private Optional<String> logged = Optional.empty();
    private long quietUntilNs = System.nanoTime();
    private long lastReadNs;
    private long timer;
    private boolean isMaintaining;
    private boolean isProbing;
    private boolean isStopped;
    private int operations;
    private int repairs;
    private int silentTicks;
    private long steps;

    public StorageVerticle(Bus bus, Settings settings, Meters meters) {
        this.bus = bus;
        this.settings = settings;
        this.meters = meters;
    }

    @Override
    public Future<?> start() {
        // The check of a large directory takes its time, which is no blocked thread.
        thread = vertx.createSharedWorkerExecutor("nexusd-storage", 1, 1, TimeUnit.HOURS);
        Path directory = Path.of(settings.data().dir());
        String cluster = settings.cluster().id();
        return offLoop(thread, () -> Database.open(directory, cluster))
                .compose(opened -> {
                    database = opened;
                    awayMs = Math.max(0, System.currentTimeMillis() - opened.aliveAtMs());
                    return offLoop(thread, opened::usage);
                })
                .onSuccess(usage -> {
                    jobBytes = database.jobBytes();
                    volumeBytes = usage.bytes() + usage.freeBytes();
                    onUsage(usage);
                    report();
                    listen();
                });
    }

    private void listen() {
        meters.gauge(MeterId.DATA_BYTES, bytes);
        meters.gauge(MeterId.DATA_MAX_BYTES, maxBytes);
        meters.gauge(MeterId.DATA_REFUSING, refusing);
        meters.gauge(MeterId.DATA_STALLED, stalled);
        meters.gauge(MeterId.DATA_SLOW, slow);
        repairs = database.repairs();
        int repairsAtStart = repairs;
        repairCounter = MeterId.DATA_REPAIRS.counter(meters.registry());
        repairCounter.increment(repairs);
        bus.answer(
                Storage.FOUND,
                () -> Future.succeededFuture(
                        new Storage.Found(awayMs, database.jobs(), jobBytes, volumeBytes, announced)));
        bus.answer(Storage.COMMIT, this::commit);
        bus.answer(Storage.READ, wanted -> read(wanted.table(), () -> database.read(wanted)));
        bus.answer(Storage.SELECT, wanted -> read(wanted.ranges().get(0).table(), () -> database.select(wanted)));
        bus.answer(Storage.COUNT, keys -> watched(() -> new Storage.Extents(database.count(keys))));
        bus.on(
                Storage.JOBS_COMPLETE,
                after -> offLoop(thread, () -> {
                            database.onJobsComplete(Math.max(repairsAtStart, after.times()));
                            return null;
                        })
                        .onFailure(e -> LOG.warn("a damaged database was not deleted error={}", e.getMessage())));
        bus.on(Lifecycle.CONFIG_CHANGED, changed -> settings = changed.after());
        timer = vertx.setTimer(TICK_MS, id -> tick());
    }

    @Override
    public Future<?> stop() {
        vertx.cancelTimer(timer);
        isStopped = true;
        return offLoop(thread, () -> {
                    database.close();
                    return null;
                })
                .onFailure(e -> LOG.warn("the data directory was not closed error={}", e.getMessage()))
                .otherwiseEmpty();
    }

    private Future<Optional<String>> commit(Storage.Changes changes) {
        if (isStopped) {
            return Future.succeededFuture(Optional.of(CLOSED));
        }
        long beganMs = MonotonicClock.nowMs();
        boolean isTight = !room.equals(Storage.Room.ENOUGH);
        return watched(() -> {
                    List<Database.Entry> puts = RowCodec.encode(changes.puts());
                    database.commit(changes.deletes(), puts);
                    return measuring.isDueAfter(puts, isTight)
                            ? Optional.of(database.usage())
                            : Optional.<Database.Usage>empty();
                })
                .transform(result -> {
                    writeFailure = Optional.ofNullable(result.cause()).map(e -> failure("written", e));
                    if (result.succeeded()) {
                        result.result().ifPresent(this::onUsage);
                        slowDisk.onCommit(MonotonicClock.nowMs() - beganMs);
                        probeIfDue();
                    }
                    report();
                    return Future.succeededFuture(writeFailure);
                });
    }

    private Future<Storage.Page> read(Storage.Table table, Callable<List<Database.Entry>> rows) {
        if (isStopped) {
            return Future.failedFuture(CLOSED);
        }
        return watched(() -> new Storage.Page(RowCodec.decode(table, rows.call())))
                .andThen(result -> {
                    readFailure = Optional.ofNullable(result.cause()).map(e -> failure("read", e));
                    lastReadNs = System.nanoTime();
                    report();
                });
    }

    private static String failure(String action, Throwable cause) {
        return "the data directory of this node cannot be " + action + ": " + cause.getMessage()
                + "; try again later or use another node, and check the disk of data.dir";
    }

    private <T> Future<T> watched(Callable<T> work) {
        operations++;
        return offLoop(thread, work).andThen(result -> {
            operations--;
            silentTicks = 0;
            int times = database.repairs();
            if (times > repairs) {
                repairCounter.increment(times - repairs);
                repairs = times;
                bus.publish(Storage.REPAIRED, new Storage.Repaired(times));
            }
        });
    }

    private void tick() {
        // A periodic timer would make up for the ticks of a pause.
        timer = vertx.setTimer(TICK_MS, id -> tick());
        long before = steps;
        steps = database.steps();
        silentTicks = operations > 0 && steps == before ? silentTicks + 1 : 0;
        if (System.nanoTime() - lastReadNs > READ_FAILURE_NS) {
            readFailure = Optional.empty();
        }
        report();
        probeIfDue();
        if (!isMaintaining) {
            maintain();
        }
    }

    private void probeIfDue() {
        if (isProbing || isStopped || !slowDisk.wantsProbe(MonotonicClock.nowMs())) {
            return;
        }
        isProbing = true;
        int syncs = slowDisk.syncsToProbe();
        watched(() -> {
                    long shortestMs = Long.MAX_VALUE;
                    for (int i = 0; i < syncs && shortestMs >= SlowDisk.SLOW_MS; i++) {
                        shortestMs = Math.min(shortestMs, database.probe());
                    }
                    return shortestMs;
                })
                .onComplete(result -> isProbing = false)
                .onSuccess(this::onProbe)
                .onFailure(e -> {
                    // The next commit reports a disk that fails.
                    LOG.debug("the probe of the data directory failed error={}", e.getMessage());
                    slowDisk.onFailedProbe(MonotonicClock.nowMs());
                });
    }

    private void onProbe(long syncMs) {
        boolean wasSlow = slowDisk.isSlow();
        slowDisk.onProbe(syncMs, MonotonicClock.nowMs());
        if (slowDisk.isSlow() && !wasSlow) {
            LOG.warn(
                    "the disk of this node is slow: a sync takes {} ms, and {} ms or more count as slow; check the disk of data.dir and its limits",
                    syncMs,
                    SlowDisk.SLOW_MS);
        } else if (wasSlow && !slowDisk.isSlow()) {
            LOG.info("the disk of this node is no longer slow");
        }
        slow.set(slowDisk.isSlow() ? 1 : 0);
        report();
    }

    private void maintain() {
        isMaintaining = true;
        String cluster = settings.cluster().id();
        watched(() -> {
                    boolean isDeleting = false;
                    try {
                        database.maintain(cluster);
                        isDeleting = database.isDeleting();
                    } catch (StorageException e) {
                        // Nothing depends on it, and the next commit reports a disk that fails.
                        LOG.debug("maintenance of the data directory failed error={}", e.getMessage());
                    }
                    return new Maintained(database.usage(), isDeleting);
                })
                .onSuccess(done -> onUsage(done.usage()))
                .onComplete(done -> {
                    isMaintaining = false;
                    report();
                    if (done.succeeded() && done.result().isDeleting() && !isStopped) {
                        maintain();
                    }
                });
    }

    private void onUsage(Database.Usage usage) {
        bytes.set(usage.bytes());
        maxBytes.set(settings.data().maxBytes());
        room = Capacity.room(usage, settings.data().maxBytes());
    }

    private void report() {
        Storage.Room space = silentTicks >= STALLED_TICKS ? STALLED : room;
        Storage.Room present = new Storage.Room(space.refusal(), space.isStalled(), space.full(), slowDisk.isSlow());
        if (!present.equals(announced)) {
            announced = present;
            bus.publish(Storage.ROOM, present);
        }
        Optional<String> problem = present.isStalled()
                ? present.refusal()
                : writeFailure
                        .or(() -> readFailure)
                        .or(room::refusal)
                        .or(() -> room.full().isEmpty()
                                ? Optional.empty()
                                : Optional.of(Collections.min(room.full().values())));
        stalled.set(present.isStalled() ? 1 : 0);
        refusing.set(problem.isPresent() ? 1 : 0);
        if (problem.isEmpty() && logged.isPresent()) {
            logged = problem;
            LOG.info("the data directory works again");
        } else if (!problem.equals(logged) && (present.isStalled() || System.nanoTime() - quietUntilNs >= 0)) {
            logged = problem;
            quietUntilNs = System.nanoTime() + LOG_INTERVAL_NS;
            LOG.error("{}", problem.orElseThrow());
        }
    }

    /** Runs work on the thread, in the order of the calls. The simulation adds the latency of a disk here. */
    private static <T> Future<T> offLoop(WorkerExecutor thread, Callable<T> work) {
        return thread.executeBlocking(work, false);
    }
}
