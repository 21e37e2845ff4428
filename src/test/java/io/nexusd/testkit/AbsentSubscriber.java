package io.nexusd.testkit;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.GapRecoveryMode;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;

/** A subscriber that has a position and no session, so that only origin logs can serve it. */
public record AbsentSubscriber(SubscribeRequest options, String id, String position) {
    /** Subscribes at a node and unsubscribes again. */
    public static AbsentSubscriber of(TestDaemon node, String filter) {
        SubscribeRequest options = SubscribeRequest.newBuilder()
                .addTopics(filter)
                .setAcceptPositions(true)
                .build();
        try (ForeignSubscription first = node.client().subscribe(options)) {
            node.client().unsubscribe(first.id());
            return new AbsentSubscriber(options, first.id(), first.info().getPosition());
        }
    }

    public ForeignSubscription resume(TestDaemon node) {
        return node.client()
                .resume(ResumeSubscribeRequest.newBuilder()
                        .setSubscriptionId(id)
                        .setOptions(options)
                        .setPosition(position)
                        .setGapRecoveryMode(GapRecoveryMode.GAP_RECOVERY_REPLAY_BUFFER)
                        .build());
    }
}
