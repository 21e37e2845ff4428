package io.nexusd.core.session.resume;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.model.Position;
import java.util.List;
import java.util.Optional;

/**
 * What a session knows about the messages that have reached its subscriber. A write proves nothing, because the stream may break before the
 * subscriber has read it. Not thread-safe.
 */
public final class ResumePoint {
    private Optional<Position> confirmed = Optional.empty();

    /** The last written message that moves a position, and the floor of the session at that time. The number is 0 before the first. */
    private String origin = "";

    private long number;
    private long floorAtWrite;

    /** Notes a position that the subscriber has reached: its start, one that it has stated, or the end of a stream that it has paused. */
    public void confirm(Position position) {
        confirmed = Optional.of(position);
    }

    /** The position from which a subscriber resumes that states none; empty before the first stream has begun. */
    public Optional<Position> confirmed() {
        return confirmed;
    }

    /** Notes the events of one write. */
    public void onWritten(List<? extends SubscriberEvent> events, long floor) {
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i) instanceof QueuedMessage message
                    && message.kind() != QueuedMessage.Kind.RETAINED
                    && message.envelope().number() != 0) {
                origin = message.envelope().source();
                number = message.envelope().number();
                floorAtWrite = floor;
                return;
            }
        }
    }

    /** Whether a subscriber at a position has all that was written, so that the queue of the session has the rest. */
    boolean hasAll(Position reached, Position written) {
        // A late message can lie below the floor, which then says nothing about it.
        boolean hasLast = reached.numbers().containsKey(origin)
                ? reached.numbers().get(origin) >= number
                : reached.floor() >= number && reached.floor() > floorAtWrite;
        return (number == 0 || hasLast)
                && written.numbers().entrySet().stream()
                        .allMatch(last ->
                                reached.numbers().getOrDefault(last.getKey(), reached.floor()) >= last.getValue());
    }
}
