package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.Bytes;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.proto.mqtt.Stored;
import java.util.Optional;

/** Reads what another node needs to continue a subscription with a name. */
public final class NameStates {
    private NameStates() {}

    /** Returns a valid state. Throws IllegalArgumentException for bytes that no valid node sends. */
    public static Stored.Name parse(Bytes bytes) {
        try {
            Stored.Name state = Stored.Name.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
            StoredCallers.fromStored(state.getCaller());
            backpressure(state);
            position(state);
            state.getGapsList().forEach(gap -> Loss.valueOf(gap.getReason()));
            return state;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public static Optional<Position> position(Stored.Name state) {
        return Optional.of(state.getPosition()).filter(text -> !text.isEmpty()).map(Position::parse);
    }

    public static Optional<BackpressurePolicy> backpressure(Stored.Name state) {
        return Optional.of(state.getBackpressure())
                .filter(text -> !text.isEmpty())
                .map(BackpressurePolicy::valueOf);
    }
}
