package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.Bytes;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.security.Caller;
import java.util.List;
import java.util.Optional;

/**
 * What another node needs to continue a subscription with a name, besides its messages.
 *
 * @param awayMs the time since its stream has ended
 * @param position after the messages
 * @param retained the indexes of the messages that are sent as retained ones
 * @param dropped the number of lost messages to report to its next stream
 */
public record NameState(
        String name,
        Caller caller,
        List<String> filters,
        int maxQueued,
        Optional<BackpressurePolicy> backpressure,
        long awayMs,
        Optional<Position> position,
        List<Integer> retained,
        long dropped,
        List<Gap> gaps,
        Written written) {
    /** A loss of unknown size to report to its next stream. */
    public record Gap(Loss reason, String origin, long fromMs, long untilMs) {}

    /** The last message that counts as processed because it was written. */
    public record Written(String origin, long number, long timestampMs) {
        public static final Written NONE = new Written("", 0, 0);
    }

    public NameState {
        filters = List.copyOf(filters);
        retained = List.copyOf(retained);
        gaps = List.copyOf(gaps);
    }

    public Bytes encode() {
        Stored.Name.Builder out = Stored.Name.newBuilder()
                .setName(name)
                .setCaller(StoredCallers.toStored(caller))
                .addAllFilters(filters)
                .setMaxQueued(maxQueued)
                .setBackpressure(backpressure.map(Enum::name).orElse(""))
                .setAwayMs(awayMs)
                .setPosition(position.map(Position::text).orElse(""))
                .addAllRetained(retained)
                .setDropped(dropped)
                .setWrittenOrigin(written.origin())
                .setWrittenNumber(written.number())
                .setWrittenTimestampMs(written.timestampMs());
        for (Gap gap : gaps) {
            out.addGapsBuilder()
                    .setReason(gap.reason().name())
                    .setOrigin(gap.origin())
                    .setFromMs(gap.fromMs())
                    .setUntilMs(gap.untilMs());
        }
        return Bytes.wrap(out.build().toByteArray());
    }

    /**
     * Decodes a state.
     *
     * @throws IllegalArgumentException for bytes that no valid node sends
     */
    public static NameState decode(Bytes bytes) {
        try {
            Stored.Name in = Stored.Name.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
            return new NameState(
                    in.getName(),
                    StoredCallers.fromStored(in.getCaller()),
                    in.getFiltersList(),
                    in.getMaxQueued(),
                    unlessEmpty(in.getBackpressure()).map(BackpressurePolicy::valueOf),
                    in.getAwayMs(),
                    unlessEmpty(in.getPosition()).map(Position::parse),
                    in.getRetainedList(),
                    in.getDropped(),
                    in.getGapsList().stream()
                            .map(gap -> new Gap(
                                    Loss.valueOf(gap.getReason()), gap.getOrigin(), gap.getFromMs(), gap.getUntilMs()))
                            .toList(),
                    new Written(in.getWrittenOrigin(), in.getWrittenNumber(), in.getWrittenTimestampMs()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
