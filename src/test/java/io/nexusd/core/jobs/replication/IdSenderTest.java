package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.proto.jobs.Stored;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdSenderTest extends PartsFixture {
    private static final Stored TAKEN = Stored.newBuilder().setOnDisk(true).build();
    private static final Stored DECLINED = Stored.newBuilder().setDeclined(true).build();

    private final IdTable idTable = new IdTable();
    private final IdSender sender = new IdSender(syncs, table.ids(), new IdBacklog(idTable, clock));
    private final IdStore ids = new IdStore(clock, disk, idTable, sender::add, sender::addAll);
    private final PeerLink partner = links.to(server("partner"));
    private final PeerLink other = links.to(server("other"));

    @BeforeEach
    void follow() {
        sender.follow(partner, ids);
    }

    /** Sends the next page, and returns the numbers of its ids. */
    private List<Long> send(PeerLink link) {
        MergeDraft draft = new MergeDraft(link);
        sender.addTo(draft, nowNs);
        draft.send(answer -> {});
        return draft.merge.getIdsList().stream()
                .flatMap(group -> IdTable.decode(group, 0, nowNs).stream())
                .map(IdTable.Entry::low)
                .toList();
    }

    @Test
    void shouldConfirmIdsOnlyWithTheirLastPage() {
        IntStream.rangeClosed(0, IdStore.PAGE).forEach(number -> sender.add(id(number, MINUTE)));
        assertThat(sender.hasUnsent(other)).isFalse();
        assertThat(send(partner)).hasSize(IdStore.PAGE);
        assertThat(sender.hasUnsent(partner)).isTrue();
        assertThat(send(partner)).hasSize(1);
        assertThat(sender.hasUnsent(partner)).isFalse();
        partner.onReceived(1);
        partner.onStored(1, TAKEN);
        assertThat(sender.progress.received).isZero();
        partner.onReceived(2);
        assertThat(sender.progress.received).isEqualTo(IdStore.PAGE + 1);
        assertThat(sender.progress.isOpen()).isTrue();
        partner.onStored(2, TAKEN);
        assertThat(sender.progress.isOpen()).isFalse();
        assertThat(sender.progress.keptAfter(0)).isEqualTo(Kept.ON_DISK);
    }

    @Test
    void shouldSendAFewPagesOfManyHeldIdsAtATimeAndConfirmNothingBeforeTheLast() {
        int pages = 2 * IdBacklog.WINDOW;
        ids.merge(
                "w",
                IntStream.range(0, pages * IdStore.PAGE)
                        .mapToObj(number -> id(number, MINUTE))
                        .toList());
        ids.setHeld("w", true);
        Set<Long> numbers = new HashSet<>();
        int sent = 0;
        for (int answered = 0; answered < pages; answered++) {
            for (; sender.hasUnsent(partner); sent++) {
                numbers.addAll(send(partner));
            }
            assertThat(sent - answered).isBetween(1, IdBacklog.WINDOW + 2);
            assertThat(sender.progress.answered).isZero();
            partner.onStored(answered + 1, TAKEN);
        }
        assertThat(numbers).hasSize(pages * IdStore.PAGE);
        assertThat(sender.progress.isOpen()).isFalse();
        assertThat(sender.progress.keptAfter(0)).isEqualTo(Kept.ON_DISK);
        assertThat(sender.bytes()).isZero();
    }

    @Test
    void shouldGiveANewPartnerTheHeldAndTheUnansweredIds() {
        ids.setHeld("w", true);
        ids.put(id(1, MINUTE));
        send(partner);
        partner.onStored(1, TAKEN);
        sender.add(id(2, MINUTE));
        send(partner);
        partner.onStored(2, TAKEN);
        sender.add(id(3, MINUTE));
        send(partner);
        sender.follow(partner, ids);
        assertThat(sender.hasUnsent(partner)).isFalse();
        sender.follow(other, ids);
        assertThat(send(other)).containsExactlyInAnyOrder(1L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldIgnoreTheAnswersOfAFormerPartner(boolean isTaken) {
        sender.add(id(1, MINUTE));
        send(partner);
        sender.follow(other, ids);
        partner.onReceived(1);
        partner.onStored(1, isTaken ? TAKEN : DECLINED);
        assertThat(sender.progress.received).isZero();
        assertThat(sender.hasUnsent(other)).isTrue();
    }

    @Test
    void shouldBeginAnewOnlyAfterALossOnTheLinkOfItsPartner() {
        sender.onReset(other);
        assertThat(sender.hasTarget()).isTrue();
        sender.onReset(partner);
        assertThat(sender.hasTarget()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"declined, 1, false", "declined, 2, true", "failed, 1, true", "lost, 1, true"})
    void shouldKnowWhetherThePartnerMayHaveIdsThatItHasNotConfirmed(String outcome, int pages, boolean mayBeCopied) {
        for (int page = 0; page < pages; page++) {
            sender.add(id(page, MINUTE));
            send(partner);
        }
        switch (outcome) {
            case "declined" -> partner.onStored(1, DECLINED);
            case "failed" ->
                partner.onStored(1, Stored.newBuilder().setFailed(true).build());
            default -> partner.reset();
        }
        assertThat(sender.hasTarget()).isFalse();
        sender.giveUp();
        assertThat(sender.progress.mayBeCopiedAfter(0)).isEqualTo(mayBeCopied);
        assertThat(sender.progress.isOpen()).isFalse();
        sender.follow(partner, ids);
        assertThat(sender.hasUnsent(partner)).isFalse();
    }
}
