package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.replication.Replication;

/** What most classes around the store work on. */
public record JobParts(
        NotePeers peers,
        GroupTable groups,
        JobStore store,
        Replication replication,
        JobEffects effects,
        JobDisk disk,
        Freezes freezes) {}
