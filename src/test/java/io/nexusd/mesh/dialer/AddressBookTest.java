package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.mesh.dialer.AddressBook.Failure;
import io.nexusd.mesh.dialer.Candidate.Source;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static final Endpoint A = new Endpoint("a", 5671);
    private static final Endpoint B = new Endpoint("b", 5671);
    private static final NodeId NODE = new NodeId("node");

    private final AddressBook book =
            new AddressBook(new DialSchedule(3, 1_000, 60_000, new SplittableRandom(1)), 60_000);
    private final Set<NodeId> linked = new HashSet<>();

    private List<Candidate> due(long nowMonoMs) {
        return book.takeDue(linked::contains, nowMonoMs);
    }

    private Candidate link(Endpoint endpoint, Source source, long nowMonoMs) {
        book.offer(endpoint, source, null, 0, nowMonoMs);
        Candidate candidate = due(nowMonoMs).get(0);
        book.linked(candidate, NODE, nowMonoMs);
        linked.add(NODE);
        return candidate;
    }

    @Test
    void shouldDialConfiguredEndpointsAtOnceAndOneAttemptAtATime() {
        book.replaceAll(Source.STATIC, Set.of(A, B), 0);
        assertThat(due(0)).extracting(candidate -> candidate.endpoint()).containsExactlyInAnyOrder(A, B);
        assertThat(due(0)).isEmpty();
    }

    @Test
    void shouldNeverForgetAConfiguredEndpoint() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        long now = 0;
        for (int attempt = 1; attempt <= 100; attempt++) {
            Candidate candidate = due(now).get(0);
            Failure failure = book.failed(candidate, now);
            assertThat(failure)
                    .isEqualTo(
                            attempt == 1
                                    ? Failure.FIRST
                                    : attempt == 3 ? Failure.LAST_AT_FIXED_INTERVAL : Failure.REPEATED);
            now = book.nextDueMonoMs().orElseThrow();
        }
    }

    @Test
    void shouldForgetADiscoveredEndpointThatNeverAnswered() {
        book.offer(A, Source.MULTICAST, NODE, 0, 0);
        long now = 0;
        Failure failure = Failure.REPEATED;
        for (int attempt = 1; attempt <= 3; attempt++) {
            failure = book.failed(due(now).get(0), now);
            now = book.nextDueMonoMs().orElse(0);
        }
        assertThat(failure).isEqualTo(Failure.FORGOTTEN);
        assertThat(book.size()).isZero();
    }

    @Test
    void shouldDialALostPeerForTenMinutes() {
        link(A, Source.LEARNED, 0);
        linked.clear();
        book.linkLost(NODE, 1_000);
        long now = 1_000;
        while (book.failed(due(now).get(0), now) != Failure.FORGOTTEN) {
            now = book.nextDueMonoMs().orElseThrow();
        }
        assertThat(now).isBetween(AddressBook.FORGET_AFTER_MS, AddressBook.FORGET_AFTER_MS + 70_000);
    }

    @Test
    void shouldRedialAtOnceWhenALinkBreaks() {
        Candidate candidate = link(A, Source.STATIC, 0);
        assertThat(book.nextDueMonoMs()).isEmpty();
        linked.clear();
        book.linkLost(NODE, 5_000);
        assertThat(due(5_000)).containsExactly(candidate);
        assertThat(candidate.failures()).isZero();
    }

    @Test
    void shouldDialTheSecondAddressOfAPeerOnlyAfterItsLinkBreaks() {
        link(A, Source.STATIC, 0);
        book.offer(B, Source.INBOUND, NODE, AddressBook.ALTERNATIVE_DELAY_MS, 0);
        assertThat(due(10_000)).isEmpty();
        linked.clear();
        book.linkLost(NODE, 20_000);
        assertThat(due(20_000)).extracting(candidate -> candidate.endpoint()).containsExactly(A);
        assertThat(due(20_000 + AddressBook.ALTERNATIVE_DELAY_MS))
                .extracting(candidate -> candidate.endpoint())
                .containsExactly(B);
    }

    @Test
    void shouldDialAFailingEndpointAtOnceWhenItIsReportedAgain() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        for (int i = 0; i < 10; i++) {
            long now = book.nextDueMonoMs().orElseThrow();
            book.failed(due(now).get(0), now);
        }
        Candidate last = null;
        long now = book.nextDueMonoMs().orElseThrow();
        last = due(now).get(0);
        book.failed(last, now);
        book.offer(A, Source.MULTICAST, NODE, 0, now + 600);
        assertThat(due(now + 600)).containsExactly(last);
    }

    @Test
    void shouldKeepDialingAConfiguredEndpointWhosePeerLeft() {
        link(A, Source.STATIC, 0);
        linked.clear();
        book.linkLost(NODE, 0);
        book.forget(NODE);
        assertThat(due(0)).hasSize(1);
    }

    @Test
    void shouldForgetALearnedEndpointWhosePeerLeft() {
        link(A, Source.LEARNED, 0);
        linked.clear();
        book.linkLost(NODE, 0);
        book.forget(NODE);
        assertThat(book.size()).isZero();
    }

    @Test
    void shouldRecheckAnAddressAtWhichThisNodeAnswered() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        Candidate candidate = due(0).get(0);
        book.answeredBySelf(candidate, 0);
        assertThat(due(59_000)).isEmpty();
        assertThat(due(60_000)).containsExactly(candidate);
    }

    /** Other members continue to report the node at an endpoint at which another node or this one answers. */
    @Test
    void shouldDialLessAndLessOftenWhereAnotherNodeAnswers() {
        int dials = 0;
        for (long now = 0; now < 600_000; now += 500) {
            book.offer(A, Source.LEARNED, NODE, 0, now);
            for (Candidate candidate : due(now)) {
                dials++;
                book.reachedWrongNode(candidate, NODE, now);
                if (dials % 2 == 0) {
                    book.answeredBySelf(candidate, now);
                } else {
                    book.alias(candidate, new NodeId("other"), now);
                }
            }
        }
        assertThat(dials).isBetween(10, 20);
        book.offer(A, Source.LEARNED, new NodeId("third"), 0, 600_000);
        assertThat(due(600_000)).hasSize(1);
    }

    @Test
    void shouldReportEachOtherClusterOnce() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        assertThat(book.refused(due(0).get(0), "blue", 0)).isTrue();
        long now = book.nextDueMonoMs().orElseThrow();
        assertThat(book.refused(due(now).get(0), "blue", now)).isFalse();
        now = book.nextDueMonoMs().orElseThrow();
        assertThat(book.refused(due(now).get(0), "green", now)).isTrue();
    }

    @Test
    void shouldForgetAddressesThatTheNameNoLongerHas() {
        book.replaceAll(Source.DNS, Set.of(A, B), 0);
        Candidate removed = due(0).stream()
                .filter(candidate -> candidate.endpoint().equals(A))
                .findFirst()
                .orElseThrow();
        book.replaceAll(Source.DNS, Set.of(B), 100);
        assertThat(book.contains(removed)).isFalse();
        assertThat(book.failed(removed, 200)).isEqualTo(Failure.FORGOTTEN);
        assertThat(book.size()).isEqualTo(1);
    }

    @Test
    void shouldBoundUnverifiedEndpointsAndDials() {
        for (int i = 0; i < 10 * AddressBook.MAX_UNVERIFIED; i++) {
            book.offer(new Endpoint("h" + i, 1), Source.MULTICAST, new NodeId("n" + i), 0, 0);
        }
        assertThat(book.size()).isEqualTo(AddressBook.MAX_UNVERIFIED);
        assertThat(due(0)).hasSize(AddressBook.MAX_UNVERIFIED_DIALS);
        assertThat(due(0)).isEmpty();
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        assertThat(due(0)).extracting(candidate -> candidate.endpoint()).containsExactly(A);
    }

    @Test
    void shouldReturnTheLinkedPeerWhoseEndpointLostItsLastSource() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        book.linked(due(0).get(0), NODE, 0);
        linked.add(NODE);
        assertThat(book.isNamed(NODE)).isTrue();
        assertThat(book.replaceAll(Source.STATIC, Set.of(), 1)).containsExactly(NODE);
        assertThat(book.isNamed(NODE)).isFalse();
        assertThat(book.size()).as("the linked endpoint remains").isEqualTo(1);
        // Another source still names the endpoint.
        book.replaceAll(Source.STATIC, Set.of(A), 2);
        book.replaceAll(Source.DNS, Set.of(A), 2);
        assertThat(book.replaceAll(Source.STATIC, Set.of(), 3)).isEmpty();
        assertThat(book.isNamed(NODE)).isTrue();
    }

    @Test
    void shouldReturnTheLinkedPeerWhoseAliasLostItsLastSource() {
        link(A, Source.INBOUND, 0);
        book.replaceAll(Source.STATIC, Set.of(B), 0);
        book.alias(due(0).get(0), NODE, 0);
        assertThat(book.isNamed(NODE)).isTrue();
        assertThat(book.replaceAll(Source.STATIC, Set.of(), 1)).containsExactly(NODE);
        assertThat(book.isNamed(NODE)).isFalse();
    }

    @Test
    void shouldKeepOnlyConfiguredEndpointsWhenTheClusterChanges() {
        link(A, Source.INBOUND, 0);
        book.replaceAll(Source.STATIC, Set.of(B), 0);
        book.refused(due(0).get(0), "this node is in cluster 'x'", 0);
        book.clusterChanged(10);
        linked.clear();
        assertThat(due(10)).extracting(candidate -> candidate.endpoint()).containsExactly(B);
        assertThat(book.size()).isEqualTo(1);
    }

    @Test
    void shouldShortenWaitsWhenTheTimesAreReduced() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        for (int i = 0; i < 20; i++) {
            Candidate candidate = due(book.nextDueMonoMs().orElseThrow()).get(0);
            book.failed(candidate, candidate.nextAttemptMonoMs());
        }
        long nowMonoMs = book.nextDueMonoMs().orElseThrow() - 50_000;
        book.setTimes(new DialSchedule(3, 100, 500, new SplittableRandom(1)), 500, 500, nowMonoMs);
        assertThat(book.nextDueMonoMs().orElseThrow()).isLessThanOrEqualTo(nowMonoMs + 500);
    }

    @Test
    void shouldRememberWhoConnectedFromAnEndpointWhileItWasDialed() {
        book.replaceAll(Source.STATIC, Set.of(A), 0);
        Candidate candidate = due(0).get(0);

        book.offer(A, Source.INBOUND, NODE, 0, 10);

        assertThat(candidate.peer()).contains(NODE);
    }
}
