package io.nexusd.testkit;

import com.google.protobuf.UnknownFieldSet;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;

/** A subscriber that has a position and no session, so that only origin logs can serve it. */
public record AbsentSubscriber(SubscribeRequest options, String id, String position) {
    /** The field without which a node of the last release does not replay. */
    private static final UnknownFieldSet REPLAY_MODE = UnknownFieldSet.newBuilder()
            .addField(5, UnknownFieldSet.Field.newBuilder().addVarint(2).build())
            .build();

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
                        .setUnknownFields(REPLAY_MODE)
                        .build());
    }
}
