package io.nexusd.core.jobs.intake;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.Verdict;
import io.nexusd.proto.jobs.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PendingPublishTest extends JobFixture {
    private Acceptance decide(Envelope message, boolean hasOtherReceivers, Kind... kinds) {
        List<Acceptance> replies = new ArrayList<>();
        PendingPublish publish = new PendingPublish(
                message, JobOptions.of(message), List.of(), hasOtherReceivers, () -> 0, replies::add);
        IntStream.range(0, kinds.length).forEach(i -> publish.addGroup("g" + i));
        for (int i = 0; i < kinds.length; i++) {
            publish.onVerdict(
                    "g" + i,
                    Verdict.newBuilder()
                            .setKind(kinds[i])
                            .setText("text" + i)
                            .setUnattended(true)
                            .setDisplacing(true)
                            .build(),
                    new Copies(2, 2 - i),
                    effects);
        }
        publish.cancel(new Acceptance.Refusal(Cause.NO_ROOM, "too late"));
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }

    @Test
    void shouldTakeTheIdFromTheFirstGroupAndTheDuplicateFromTheLast() {
        Envelope message = message();
        assertThat(decide(message, false, Kind.DUPLICATE, Kind.TAKEN, Kind.DROPPED))
                .isEqualTo(
                        new Acceptance("text0", true, false, new Copies(2, 1), List.of("g2"), 2, 2, Optional.empty()));
        assertThat(decide(message, false, Kind.TAKEN, Kind.DUPLICATE))
                .extracting(Acceptance::messageId, Acceptance::isDuplicate)
                .containsExactly(message.messageId(), true);
    }

    @Test
    void shouldRefuseWhatAGroupMissesAlthoughAnotherReceiverWantsIt() {
        assertThat(List.of(decide(message(), true, Kind.MISSED), decide(message(), false, Kind.MISSED, Kind.TAKEN)))
                .containsOnly(Acceptance.refused(Cause.NO_ROOM, "text0"));
    }

    @Test
    void shouldNameTheCauseOfARefusal() {
        assertThat(decide(message(), true, Kind.UNAVAILABLE)).isEqualTo(Acceptance.refused(Cause.UNAVAILABLE, "text0"));
        assertThat(decide(message().sentBy(Sender.named("shop")), true, Kind.OVER_LIMIT))
                .isEqualTo(Acceptance.refused(Cause.NO_ROOM, "the limit of shop"));
    }

    @Test
    void shouldAskGroupsInOrderOnlyWithAKey() {
        for (Envelope message : List.of(message(), message(DEDUP_ID, "1"))) {
            PendingPublish publish =
                    new PendingPublish(message, JobOptions.of(message), List.of(), false, () -> 0, reply -> {});
            List.of("a", "b").forEach(publish::addGroup);
            assertThat(publish.isTurnOf("a")).isTrue();
            assertThat(publish.isTurnOf("b")).isEqualTo(message.headers().isEmpty());
        }
    }
}
