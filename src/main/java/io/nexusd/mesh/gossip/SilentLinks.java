package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import io.nexusd.mesh.gossip.MembershipEvent.LinkSilent;
import io.nexusd.model.FalseAlarms;
import io.nexusd.model.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds outbound links on which nothing arrives, although their peers may be heard elsewhere: a host that vanishes does not close its
 * connections. Each report of the dialer counts for one interval at most, so a pause of this node is no silence. Not thread-safe.
 */
final class SilentLinks {
    /** Peers answer on a link only at every fourth heartbeat. */
    private static final long MAX_SILENT_INTERVALS = 6;

    private final Members members;
    private final MemberTable table;
    private final OwnLag lag;
    private final FalseAlarms alarms;
    /** Bounded by the dialer. */
    private final Map<NodeId, Long> silentMsByLink = new LinkedHashMap<>();

    private long reportMonoMs = Long.MIN_VALUE / 2;

    SilentLinks(Members members, MemberTable table, OwnLag lag, FalseAlarms alarms) {
        this.lag = lag;
        this.alarms = alarms;
        this.members = members;
        this.table = table;
    }

    void onLinkUp(NodeId id) {
        silentMsByLink.put(id, 0L);
    }

    void onLinkDown(NodeId id) {
        silentMsByLink.remove(id);
    }

    void onReport(Gossip.LinksRead report, long nowMonoMs, List<MembershipEvent> events) {
        long stepMs = Math.min(nowMonoMs - reportMonoMs, table.beaconIntervalMs())
                / (lag.isStarved() ? OwnLag.MAX_PATIENCE : alarms.patience(nowMonoMs));
        reportMonoMs = nowMonoMs;
        silentMsByLink.replaceAll((id, silentMs) -> silentMs + stepMs);
        report.links().forEach(read -> silentMsByLink.put(read.id(), Math.min(read.agoMs(), stepMs)));
        report.resting().forEach(id -> silentMsByLink.replace(id, 0L));
        silentMsByLink.entrySet().removeIf(link -> {
            boolean isSilent = link.getValue() > table.peerTimeoutMs() && link.getValue() > limitMs(link.getKey());
            if (isSilent) {
                events.add(new LinkSilent(link.getKey(), link.getValue()));
            }
            return isSilent;
        });
    }

    private long limitMs(NodeId id) {
        int ofPeerMs = members.find(id).map(RemoteMember::beaconIntervalMs).orElse(0);
        return MAX_SILENT_INTERVALS * Math.max(table.beaconIntervalMs(), ofPeerMs);
    }
}
