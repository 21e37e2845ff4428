package io.nexusd.core.session.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.BacklogPage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Merges the lists of two copies of a session, whose pages are all on other nodes. */
class SessionPagesTest {

    private static final String ORIGIN = "origin";
    private static final BacklogPage SHORT = page(1, 1, 10);
    private static final BacklogPage EXTENDED = page(2, 1, 50);
    private static final BacklogPage LATER = page(3, 51, 60);

    private static BacklogPage page(long id, int first, int last) {
        BacklogPage.Builder page = BacklogPage.newBuilder().setId(id).setMessages(last - first + 1);
        page.addRunsBuilder().setOrigin(ORIGIN).setFirst(first).setLast(last);
        return page.build();
    }

    private static SessionPages merged(List<BacklogPage> own, List<BacklogPage> others) {
        Journal journal = Journal.unstored();
        for (List<BacklogPage> pages : List.of(own, others)) {
            PassedMessages passed = new PassedMessages();
            passed.add(ORIGIN, 1);
            passed.add(ORIGIN, pages.getLast().getRuns(0).getLast());
            Bytes encoded = passed.encodePaged(pages);
            journal.addPages(encoded);
            journal.addPassed(encoded);
        }
        return journal.pages();
    }

    @Test
    void shouldNotWaitForAPageThatTheOtherCopyHasExtended() {
        SessionPages pages = merged(List.of(SHORT, LATER), List.of(EXTENDED));

        assertThat(pages.next()).isEqualTo(EXTENDED);
        assertThat(pages.messages()).isEqualTo(60);
        assertThat(pages.all()).extracting(BacklogPage::getId).contains(SHORT.getId());
    }

    @Test
    void shouldNotWaitForAPageOfTheOtherCopyThatThisOneHasExtended() {
        SessionPages pages = merged(List.of(EXTENDED, LATER), List.of(SHORT));

        assertThat(pages.next()).isEqualTo(EXTENDED);
        assertThat(pages.messages()).isEqualTo(60);
        assertThat(pages.all()).extracting(BacklogPage::getId).contains(SHORT.getId());
    }

    @Test
    void shouldWaitForOneOfTwoPagesWithTheSameMessages() {
        assertThat(merged(List.of(SHORT), List.of(page(4, 1, 10))).messages()).isEqualTo(10);
    }

    @Test
    void shouldWaitForAPageThatWasWrittenUnderOtherFilters() {
        BacklogPage other = EXTENDED.toBuilder().setFilters(7).build();

        assertThat(merged(List.of(SHORT), List.of(other)).messages()).isEqualTo(60);
    }
}
