package io.nexusd.core.jobs.service;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.replication.Restoration;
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
    Future<Void> restore(Restoration found) {
        return disk.load(Table.PROCESSES, found::addProcess)
                .compose(v -> {
                    found.begin();
                    return disk.load(Table.TAKEOVERS, found::addTakeover);
                })
                .compose(v -> disk.load(Table.DELAYED_COUNT, found::setDelayedCount))
                .compose(v -> disk.load(Table.GROUPS, found::addGroup))
                .compose(v -> disk.load(Table.DECLARERS, found::addDeclarers))
                .compose(v -> disk.found())
                .map(start -> {
                    found.addJobs(start.jobs());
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
