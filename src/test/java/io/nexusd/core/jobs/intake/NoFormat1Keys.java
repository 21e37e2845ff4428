package io.nexusd.core.jobs.intake;

import io.nexusd.core.jobs.keys.Format1Keys;
import io.nexusd.core.jobs.keys.KeyClaim;

/** A mesh and a data directory without keys of older releases. */
final class NoFormat1Keys implements Format1Keys {

    @Override
    public boolean hasOrderedRows(String name) {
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
}
