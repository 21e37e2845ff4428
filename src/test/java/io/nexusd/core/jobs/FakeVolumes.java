package io.nexusd.core.jobs;

import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Members that store replicas, and a record of which spilled rows reached them. */
public final class FakeVolumes implements Replication.Volumes {
    public final Set<NodeId> members = new LinkedHashSet<>();
    public final List<String> answers = new ArrayList<>();

    @Override
    public String ownId() {
        return "volume";
    }

    @Override
    public boolean stores(NodeId member) {
        return members.contains(member);
    }

    @Override
    public Set<NodeId> members() {
        return members;
    }

    @Override
    public boolean onSending(NodeId standby) {
        return stores(standby);
    }

    @Override
    public void onAnswered(List<Replica.Spilled> jobs, Optional<NodeId> storedAt, boolean wereResent) {
        jobs.forEach(job -> answers.add(job.row()
                + (wereResent ? " resent to " : " to ")
                + storedAt.map(NodeId::value).orElse("none")));
    }

    @Override
    public boolean keepsVolume(NodeId member) {
        return stores(member);
    }
}
