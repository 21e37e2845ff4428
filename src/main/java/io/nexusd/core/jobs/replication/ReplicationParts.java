package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.segment.SegmentTable;

/** What most classes of this package work on. */
record ReplicationParts(
        NotePeers peers,
        SegmentTable table,
        JobDisk disk,
        JobEffects effects,
        Freezes freezes,
        Syncs syncs,
        PeerLinks links,
        Servers servers) {}
