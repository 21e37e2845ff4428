package io.nexusd.core.disk;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The data directory as one verticle sees it. Changes collect while a commit runs, and form the next one, so those of one turn of the event
 * loop are atomic. No change is given up: a commit that fails is repeated. Lives on the event loop of its verticle.
 */
public final class Disk {
    private static final long RETRY_MS = 1000;
    private static final int PAGE_BYTES = 1024 * 1024;

    private final Vertx vertx;
    private final Bus bus;
    private final boolean isOn;
    private final Function<Storage.Changes, Future<Optional<String>>> committer;
    private final Account memory;

    private PendingChanges pending = new PendingChanges();

    /** The changes of the commit that runs; null if none does. */
    private PendingChanges committing;

    /** The outcome of the pending changes; null until somebody waits for it. */
    private Promise<Void> next;

    /** The outcome of the commit that runs; null if none does. */
    private Promise<Void> running;

    /** Null until it is needed. */
    private Future<Storage.Found> found;

    private Optional<String> failure = Optional.empty();
    private Storage.Room room = Storage.Room.ENOUGH;
    private boolean isBusy;

    /** To be called on the event loop of the verticle. */
    public Disk(Vertx vertx, Bus bus, Settings settings) {
        this(vertx, bus, settings, changes -> bus.request(Storage.COMMIT, changes));
    }

    /** The same with another way to commit, whose result is that of {@link Storage#COMMIT}. */
    public Disk(
            Vertx vertx, Bus bus, Settings settings, Function<Storage.Changes, Future<Optional<String>>> committer) {
        this(vertx, bus, settings.data().hasDirectory(), committer);
        if (isOn) {
            bus.on(Storage.ROOM, this::onRoom);
        }
    }

    private Disk(Vertx vertx, Bus bus, boolean isOn, Function<Storage.Changes, Future<Optional<String>>> committer) {
        this.vertx = vertx;
        this.bus = bus;
        this.isOn = isOn;
        this.committer = committer;
        memory = bus.memory().open(Holder.QUEUES);
    }

    /** Storage on another node. It cannot be read, and its user reports the room. */
    public static Disk remote(Vertx vertx, Bus bus, Function<Storage.Changes, Future<Void>> committer) {
        return new Disk(vertx, bus, true, changes -> committer.apply(changes).map(Optional.<String>empty()));
    }

    /** Nobody waits for a disk that hangs. The changes stay, and are committed when it answers. */
    public void onRoom(Storage.Room changed) {
        room = changed;
        if (room.isStalled()) {
            List<Promise<Void>> waiting =
                    Stream.of(running, next).filter(Objects::nonNull).toList();
            running = running == null ? null : Promise.promise();
            next = null;
            waiting.forEach(outcome -> outcome.fail(changed.refusal().orElseThrow()));
        }
    }

    /** Whether this process has a data directory. Without one, changes are ignored and nothing is found. */
    public boolean isOn() {
        return isOn;
    }

    /** Inserts or replaces a row. The message may be null. */
    public void put(Table table, String key, long number, Bytes state, Envelope message) {
        if (isOn) {
            put(new Row(table, key, number, state, Optional.ofNullable(message)));
        }
    }

    public void put(Row row) {
        if (isOn) {
            pending.put(row);
            schedule();
        }
    }

    /** Deletes the rows of a key from one number to another, both included. */
    public void delete(Table table, String key, long from, long to) {
        if (isOn && from <= to) {
            pending.delete(new Storage.Range(table, key, from, to));
            schedule();
        }
    }

    /** Completes when all changes so far would survive a power loss. Fails, with a text for clients, if the disk fails. */
    public Future<Void> committed() {
        if (isFailing()) {
            return Future.failedFuture(refusal().orElseThrow());
        }
        if (pending.isEmpty()) {
            return running == null ? Future.succeededFuture() : running.future();
        }
        next = next == null ? Promise.promise() : next;
        return next.future();
    }

    /** Why new work that needs the disk is to be refused; empty while it is neither full nor failing. */
    public Optional<String> refusal() {
        return failure.isPresent() ? failure : room.refusal();
    }

    /** As {@link #refusal()}, for a row under a key, whose share of the directory may be used up. */
    public Optional<String> refusal(Table table, String key) {
        return room.full().isEmpty()
                ? refusal()
                : refusal().or(() -> Optional.ofNullable(room.full().get(Storage.Share.of(table, key))));
    }

    /** Whether the last commit has failed, or the disk hangs. */
    public boolean isFailing() {
        return failure.isPresent() || room.isStalled();
    }

    /** Whether the disk takes so long to sync that another disk should get new work. */
    public boolean isSlow() {
        return room.isSlow();
    }

    /** Passes all committed rows of a table to a consumer, in the order of key and number. */
    public Future<Void> load(Table table, Consumer<Row> consumer) {
        return load(table, key -> true, consumer);
    }

    /** As {@link #load(Table, Consumer)}, up to a key. */
    public Future<Void> loadBefore(Table table, String endKey, Consumer<Row> consumer) {
        return load(table, key -> key.compareTo(endKey) < 0, consumer);
    }

    private Future<Void> load(Table table, Predicate<String> goesOn, Consumer<Row> consumer) {
        if (!isOn) {
            return Future.succeededFuture();
        }
        Promise<Void> loaded = Promise.promise();
        found().onComplete(any -> loadAfter(table, "", Long.MIN_VALUE, goesOn, consumer, loaded), loaded::fail);
        return loaded.future();
    }

    private void loadAfter(
            Table table,
            String key,
            long number,
            Predicate<String> goesOn,
            Consumer<Row> consumer,
            Promise<Void> loaded) {
        bus.request(Storage.READ, new Storage.Read(table, key, number, false, PAGE_BYTES))
                .map(page -> {
                    page.rows().stream().filter(row -> goesOn.test(row.key())).forEach(consumer);
                    return page.rows();
                })
                .onFailure(loaded::fail)
                .onSuccess(rows -> {
                    if (rows.isEmpty() || !goesOn.test(rows.getLast().key())) {
                        loaded.complete();
                    } else {
                        Row end = rows.get(rows.size() - 1);
                        loadAfter(table, end.key(), end.number(), goesOn, consumer, loaded);
                    }
                });
    }

    /** Reads the next committed rows of one key, until they have this size. */
    public Future<List<Row>> read(Table table, String key, long afterNumber, int maxBytes) {
        return bus.request(Storage.READ, new Storage.Read(table, key, afterNumber, true, maxBytes))
                .map(Storage.Page::rows);
    }

    /** Reads the committed rows in at least one range, without those that are damaged. */
    public Future<List<Row>> select(Storage.Select wanted) {
        return bus.request(Storage.SELECT, wanted).map(Storage.Page::rows);
    }

    /** What a failing disk still yields of some ranges, followed by their rows that await a commit. Never fails. */
    public Future<List<Row>> salvage(List<Storage.Range> ranges) {
        List<Row> uncommitted = Stream.of(committing, pending)
                .filter(Objects::nonNull)
                .flatMap(changes -> ranges.stream().flatMap(changes::rows))
                .toList();
        if (room.isStalled()) {
            return Future.succeededFuture(uncommitted);
        }
        return select(new Storage.Select(ranges, Integer.MAX_VALUE, true))
                .otherwise(List.of())
                .map(rows -> Stream.concat(rows.stream(), uncommitted.stream()).toList());
    }

    /** Counts the committed rows of each key with a prefix. */
    public Future<List<Storage.Extent>> count(Table table, String prefix) {
        return bus.request(Storage.COUNT, new Storage.Keys(table, prefix)).map(Storage.Extents::all);
    }

    /** What was in the directory at the start. Only with a directory. */
    public Future<Storage.Found> found() {
        if (found == null) {
            found = bus.request(Storage.FOUND)
                    .andThen(answer ->
                            room = answer.succeeded() ? answer.result().room() : room);
        }
        return found;
    }

    /** The time between the last process of the directory and this one. Known once a {@link #load} has passed a row or ended. */
    public long awayMs() {
        return found != null && found.succeeded() ? found.result().awayMs() : 0;
    }

    private void schedule() {
        memory.set((committing == null ? 0 : committing.bytes()) + pending.bytes());
        if (!isBusy) {
            isBusy = true;
            vertx.runOnContext(v -> commit());
        }
    }

    private void commit() {
        PendingChanges batch = pending;
        running = next == null ? Promise.promise() : next;
        pending = new PendingChanges();
        next = null;
        committing = batch;
        committer
                .apply(batch.changes())
                .otherwise(e -> Optional.of("the data directory does not answer: " + e.getMessage()))
                .onSuccess(problem -> {
                    Promise<Void> outcome = running;
                    running = null;
                    failure = problem;
                    committing = null;
                    if (problem.isPresent()) {
                        onFailed(batch, outcome, problem.get());
                    } else {
                        onCommitted(outcome);
                    }
                });
    }

    private void onCommitted(Promise<Void> outcome) {
        isBusy = false;
        memory.set(0);
        if (!pending.isEmpty()) {
            schedule();
        }
        outcome.complete();
    }

    private void onFailed(PendingChanges batch, Promise<Void> outcome, String problem) {
        batch.add(pending.changes());
        pending = batch;
        memory.set(pending.bytes());
        Promise<Void> waiting = next;
        next = null;
        vertx.setTimer(RETRY_MS, timer -> commit());
        outcome.fail(problem);
        if (waiting != null) {
            waiting.fail(problem);
        }
    }
}
