package io.nexusd.frontend;

import io.nexusd.core.session.Notice;
import io.nexusd.model.Position;
import io.nexusd.proto.sidecar.BackpressureWarning;
import io.nexusd.proto.sidecar.Gap;
import io.nexusd.proto.sidecar.Heartbeat;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.telemetry.Meters;
import java.util.Locale;

/** Translates events without a message into those of the SidecarService. */
public final class NoticeMessages {
    private NoticeMessages() {}

    /** Returns the notice as an event. */
    public static MessageEvent event(Notice notice) {
        MessageEvent.Builder event = MessageEvent.newBuilder();
        if (notice instanceof Notice.SubscriptionInfo info) {
            event.setSubscriptionInfo(of(info));
        } else if (notice instanceof Notice.BackpressureWarning warning) {
            event.setBackpressureWarning(of(warning));
        } else if (notice instanceof Notice.Gap gap) {
            event.setGap(of(gap));
        } else if (notice instanceof Notice.Cancelled cancelled) {
            event.getCancelledJobsBuilder().addAllDeliveryIds(cancelled.deliveryIds());
        } else if (notice instanceof Notice.Checkpoint checkpoint) {
            event.getHeartbeatBuilder()
                    .setTimestampMs(System.currentTimeMillis())
                    .setPosition(checkpoint.position().text());
        } else {
            event.setHeartbeat(Heartbeat.newBuilder().setTimestampMs(System.currentTimeMillis()));
        }
        return event.build();
    }

    private static SubscriptionInfo.Builder of(Notice.SubscriptionInfo info) {
        return SubscriptionInfo.newBuilder()
                .setSubscriptionId(info.id())
                .addAllTopics(info.filters())
                .setTimestampMs(System.currentTimeMillis())
                .setGapDetected(info.gapDetected())
                .setMissedMessageCount((int) Math.min(Integer.MAX_VALUE, info.missedMessages()))
                .setReplayStarted(info.replayStarted())
                .setPosition(info.position().map(Position::text).orElse(""))
                .setNodeId(info.node())
                .setLeases(true)
                .setDurable(info.durable())
                .addAllGaps(info.gaps().stream().map(NoticeMessages::of).toList())
                .setMembersTotal(info.members().total())
                .setMembersInformed(info.members().informed());
    }

    private static Gap of(Notice.Gap gap) {
        return Gap.newBuilder()
                .setReason(Meters.text(gap.reason()))
                .setSourceNodeId(gap.origin())
                .setFromMs(gap.fromMs())
                .setUntilMs(gap.untilMs())
                .build();
    }

    private static BackpressureWarning.Builder of(Notice.BackpressureWarning warning) {
        return BackpressureWarning.newBuilder()
                .setMessagesDropped(warning.dropped())
                .setMessagesExpired(warning.expired())
                .setQueueDepth(warning.queueDepth())
                .setQueueLimit(warning.queueLimit())
                .setReason(warning.cause().name().toLowerCase(Locale.ROOT))
                .setOldestMessageAgeMs(warning.oldestAgeMs());
    }
}
