package io.nexusd.core.jobs.intake;

import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.OlderKeys;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.function.Consumer;

/** A mesh and a data directory without keys of older releases. */
final class NoOlderKeys implements OlderKeys {
    @Override
    public List<NodeId> replicatedOwners() {
        return List.of();
    }

    @Override
    public boolean hasOrderedRows(String name) {
        return false;
    }

    @Override
    public void fetch(String group) {
        throw new AssertionError("no older node has jobs of " + group);
    }

    @Override
    public boolean isFetching(String name) {
        return false;
    }

    @Override
    public boolean awaitsOrderedJobs(String name) {
        return false;
    }

    @Override
    public boolean awaitsIds(KeyClaim claim) {
        return false;
    }

    @Override
    public void sendIds(KeyClaim claim, List<IdTable.Entry> ids, Consumer<Boolean> reply) {
        reply.accept(false);
    }
}
