package io.nexusd.core.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Notes;
import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.rights.SidecarGate;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Access;
import io.nexusd.sim.world.Host;
import io.nexusd.sim.world.World;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.FileAccess;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/** What the router gives its services, on the clock of the simulation: the bus, notes, meters and a disk. The test class needs {@code @Simulated}. */
public final class RouterFixture {
    public static final int MEMORY_BYTES = 3_000_000;
    private final World world = new World(1);
    public final Host host = new Host(world, "self", "10.0.0.1", Host.POD_BYTES);
    public final Vertx vertx = host.call(() -> Vertx.builder()
            .with(new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(FileAccess.withoutCache()))
            .withTransport(host.transport())
            .build());
    public final Bus bus = host.call(() -> new Bus(vertx, new MemoryBudget(MEMORY_BYTES)));
    public final Meters meters = new Meters(new SimpleMeterRegistry());
    public final NoteExchange notes = host.call(() -> new NoteExchange(
            vertx,
            bus,
            new NodeId("self"),
            new SidecarGate(new NodeId("self"), Access.OPEN, topic -> List.of(), (caller, refusal) -> {}),
            () -> {}));
    public final NotePeers peers = notes.peers();
    /** The committed rows. */
    public final NavigableSet<Row> rows = new TreeSet<>(
            Comparator.comparing(Row::table).thenComparing(Row::key).thenComparingLong(Row::number));

    private final List<Notes.Encoded> sent = new ArrayList<>();

    public RouterFixture() {
        run(() -> {
            bus.on(Notes.SEND, sent::add);
            bus.answer(
                    Storage.FOUND,
                    () -> Future.succeededFuture(new Storage.Found(0, List.of(), 0, 0, Storage.Room.ENOUGH)));
            bus.answer(
                    Storage.READ,
                    read -> Future.succeededFuture(new Storage.Page(
                            rows.tailSet(place(read.table(), read.key(), read.afterNumber()), false).stream()
                                    .filter(row -> row.table() == read.table())
                                    .toList())));
            bus.answer(Storage.COMMIT, changes -> {
                changes.deletes()
                        .forEach(range -> rows.subSet(
                                        place(range.table(), range.key(), range.from()),
                                        true,
                                        place(range.table(), range.key(), range.to()),
                                        true)
                                .clear());
                changes.puts().forEach(rows::remove);
                rows.addAll(changes.puts());
                return Future.succeededFuture(Optional.empty());
            });
        });
    }

    private static Row place(Table table, String key, long number) {
        return new Row(table, key, number, Bytes.EMPTY, Optional.empty());
    }

    public Disk disk(boolean isOn) {
        return call(() -> new Disk(vertx, bus, new TestSettings().build(isOn ? Map.of("data.dir", "data") : Map.of())));
    }
    /** Runs code in the process, and then a millisecond. */
    public <T> T call(Supplier<T> code) {
        T result = host.call(code);
        pass(1);
        return result;
    }

    public void run(Runnable code) {
        call(() -> {
            code.run();
            return null;
        });
    }

    public void pass(long ms) {
        world.runUntil(() -> false, ms * World.MS);
    }

    public NodeId add(String name, Rank rank) {
        return call(() -> TestPeers.add(peers, name, rank));
    }

    public List<Note> sentTo(NodeId member) {
        return sent.stream()
                .filter(note -> note.peer().equals(member))
                .map(note -> {
                    try {
                        return Note.parseFrom(note.note().array());
                    } catch (InvalidProtocolBufferException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
    }
    /** The lines of the log that contain a text, each after its level. */
    public List<String> log(String text) {
        return world.journal().lines().stream()
                .map(line -> line.level() + " " + line.text())
                .filter(line -> line.contains(text))
                .toList();
    }
    /** The sum of the series of a meter. */
    public double metric(MeterId id, String... tags) {
        return meters.registry().find(id.id()).tags(tags).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }
}
