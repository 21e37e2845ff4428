package io.nexusd.core.jobs.service;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Connects the jobs to the data directory. Lives on the event loop of the router.
 *
 * @param wake advances the jobs
 */
record JobStorage(Disk disk, DirectoryClock clock, Runnable wake) implements JobDisk {
    /** Reads what the earlier processes have left. */
    Future<Void> restore(JobNode node) {
        Future<Void> loaded = disk.load(Table.CLOCK, clock::restore);
        for (Table table : JobNode.TABLES) {
            loaded = loaded.compose(v -> disk.load(table, node::restore));
        }
        return loaded.compose(v -> disk.found()).map(start -> {
            node.onRestored(start.jobs());
            return null;
        });
    }

    @Override
    public boolean isOn() {
        return disk.isOn();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long rowMs() {
        return clock.nowMs();
    }

    @Override
    public long correctionMs(long writtenMs) {
        return clock.correctionMs(writtenMs);
    }

    @Override
    public boolean isFailing() {
        return disk.isFailing();
    }

    @Override
    public boolean isRefusing() {
        return disk.refusal().isPresent();
    }

    @Override
    public Optional<String> refusal(String group) {
        return disk.refusal(Table.JOBS, group);
    }

    @Override
    public void put(Table table, String key, long number, Bytes state, Envelope message) {
        disk.put(table, key, number, state, message);
    }

    @Override
    public void put(Row row) {
        disk.put(row);
    }

    @Override
    public void delete(Table table, String key, long from, long to) {
        disk.delete(table, key, from, to);
    }

    @Override
    public void whenCommitted(Consumer<Optional<String>> proceed) {
        if (!disk.isOn()) {
            proceed.accept(Optional.empty());
            return;
        }
        disk.committed().onComplete(result -> {
            proceed.accept(Optional.ofNullable(result.cause()).map(Throwable::getMessage));
            wake.run();
        });
    }

    @Override
    public void read(Table table, String key, long afterNumber, int maxBytes, Consumer<Optional<List<Row>>> reply) {
        disk.read(table, key, afterNumber, maxBytes)
                .map(Optional::of)
                .otherwise(Optional.empty())
                .onSuccess(rows -> {
                    reply.accept(rows);
                    wake.run();
                });
    }

    @Override
    public void select(Storage.Select wanted, Consumer<Optional<List<Row>>> reply) {
        disk.select(wanted).map(Optional::of).otherwise(Optional.empty()).onSuccess(rows -> {
            reply.accept(rows);
            wake.run();
        });
    }

    @Override
    public void salvage(List<Storage.Range> ranges, Consumer<List<Row>> reply) {
        disk.salvage(ranges).onSuccess(rows -> {
            reply.accept(rows);
            wake.run();
        });
    }

    @Override
    public boolean isSlow() {
        return disk.isSlow();
    }

    @Override
    public boolean takesReplicas() {
        return disk.isOn() && disk.refusal(Table.JOB_REPLICAS, "").isEmpty();
    }

    @Override
    public void count(Table table, String prefix, Consumer<Optional<List<Extent>>> reply) {
        disk.count(table, prefix).map(Optional::of).otherwise(Optional.empty()).onSuccess(extents -> {
            reply.accept(extents);
            wake.run();
        });
    }
}
