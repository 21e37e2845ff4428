package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Titles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RivalEpochsTest extends JobFixture {
    private static final Title OWN = epoch(5);
    private final NodeId peer = server("peer");
    private final NodeId third = server("third");
    private final Set<Title> stored = new HashSet<>();
    private final List<String> releases = new ArrayList<>();
    private final Endings endings = new Endings((ending, isKept) -> {
        if (isKept) {
            stored.add(ending);
        } else {
            stored.remove(ending);
        }
    });
    private final Holdings holdings = new Holdings(peers, new Frontend(), endings, gone -> {});
    private final RivalEpochs rivals = new RivalEpochs(peers, holdings, endings);

    private final class Frontend implements RoamingNode.Frontend {
        @Override
        public void release(Roaming.Release release) {
            releases.add((release.moves() ? "move " : "end ") + release.cause());
        }

        @Override
        public void onArrived(Parcel parcel) {}

        @Override
        public void onDecided(Roaming.Decided decided) {}

        @Override
        public void onOutdated(Parcel parcel) {}

        @Override
        public void onWillDue(Roaming.DueWill will) {}

        @Override
        public void onWillSpent(Title epoch) {}
    }

    @BeforeEach
    void hold() {
        holdings.hold(OWN);
    }

    private static Title epoch(long stamp) {
        return SessionEpochs.of("client", "owner", stamp);
    }

    private static Parcel parcel() {
        return new Parcel(OWN, Bytes.EMPTY, List.of());
    }

    private List<Title> announced() {
        rivals.tick();
        rivals.advance();
        return sentTo(third).stream()
                .flatMap(note -> note.getTitles().getTitlesList().stream())
                .toList();
    }

    private void load() {
        rivals.onLoaded();
        assertThat(announced()).containsExactly(OWN);
    }

    private void hear(NodeId from, Title... epochs) {
        rivals.onEpochs(from, Titles.newBuilder().addAllTitles(List.of(epochs)).build());
    }

    @Test
    void shouldAnswerAnEarlierEpochAndYieldToALaterOneOfItsPrincipal() {
        hear(peer, epoch(4), OWN, SessionEpochs.of("client", "other", 9));
        assertThat(lastTo(peer).getTitles().getTitlesList()).containsExactly(OWN);
        assertThat(announced()).containsExactly(OWN);
        assertThat(releases).isEmpty();
        hear(peer, epoch(6));
        assertThat(releases).containsExactly("end OUTDATED");
    }

    /** The later epoch may have been granted to a process that had gone, so that no node has it. A standby's copy has nothing of its own. */
    @ParameterizedTest
    @CsvSource({"6, end", "100, move"})
    void shouldLeaveTheEndOfANameWithoutADiskToTheHolderOfTheLaterOne(long stamp, String action) {
        holdings.hold(SessionEpochs.of("name", "owner", 5));

        hear(peer, SessionEpochs.of("name", "owner", stamp));

        assertThat(releases).containsExactly(action + " OUTDATED");
    }

    @Test
    void shouldOfferAStoredSessionAgainAfterTenSeconds() {
        load();
        hear(peer, epoch(6));
        holdings.onReturned(parcel());
        hear(peer, epoch(6));
        assertThat(announced()).containsExactly(OWN);
        assertThat(announced()).isEmpty();
        assertBeyond(10 * SECOND, () -> {
            rivals.tick();
            hear(peer, epoch(6));
            return releases.size() == 2;
        });
        assertThat(releases).containsOnly("move OUTDATED");
    }

    @Test
    void shouldAnnounceTheNextEpochOfASessionThatTwoNodesHave() {
        load();
        hear(peer, OWN);
        rivals.onGranted(epoch(6));
        rivals.onGranted(epoch(7));
        assertThat(announced()).containsExactly(epoch(6));
        assertThat(releases).isEmpty();
    }

    @Test
    void shouldPassTheLatestEpochOnceAfterASessionThatLeft() {
        holdings.release(OWN, Optional.of(third), Roaming.Cause.TAKEOVER);
        hear(peer, epoch(7), epoch(8), epoch(6));
        assertThat(announced()).isEmpty();
        holdings.onPlaced(parcel(), third);
        assertThat(announced()).containsExactly(epoch(8));
        hear(peer, epoch(8));
        hear(third, epoch(9));
        assertThat(announced()).isEmpty();
    }

    @Test
    void shouldLookForTheLaterSessionWhenAStoredOneReturns() {
        load();
        holdings.release(OWN, Optional.of(third), Roaming.Cause.TAKEOVER);
        hear(peer, epoch(7));
        holdings.onReturned(parcel());
        rivals.advance();
        assertThat(announced()).containsExactly(OWN);
        assertThat(releases).hasSize(1);
    }

    @Test
    void shouldEndAVoidedSessionAndPassTheEndingOn() {
        load();
        rivals.onEnded(OWN);
        assertThat(releases).isEmpty();
        Title ending = epoch(clock.next() + ns(DAY));
        rivals.onEnded(ending);
        assertThat(releases).containsExactly("end ENDED");
        assertThat(clock.next()).isGreaterThan(ending.getStamp());
        hear(peer, OWN);
        assertThat(lastTo(peer).getTitles().getEndedList()).containsExactly(ending);
        rivals.handOver();
        assertThat(lastTo(third).getTitles().getEndedList()).containsExactly(ending);
    }

    @Test
    void shouldForgetTheOldestEndingsExceptThoseInUse() {
        List<Title> all = IntStream.range(0, 4)
                .mapToObj(i -> SessionEpochs.of("c" + i, "owner", i))
                .toList();
        endings.restore(List.of(all.get(0)), 2);
        all.forEach(endings::add);
        endings.trim("c0"::equals);
        assertThat(stored).containsExactlyInAnyOrder(all.get(2), all.get(3));
        assertThat(endings.bytes()).isEqualTo(3 * Endings.BYTES);
        assertThat(endings.newest(1)).containsExactly(all.get(3));
        endings.unpin(all.get(0));
        assertThat(endings.newest(1)).containsExactly(all.get(0));
    }

    @ParameterizedTest(name = "its client asks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldHandOverEachCopyOfASession(boolean isSought) {
        peers.onDraining(peers.self());
        holdings.onReturned(parcel());
        holdings.onReturned(new Parcel(epoch(6), Bytes.EMPTY, List.of()));

        if (isSought) {
            holdings.offerOrphan(epoch(7), peer);
        }
        holdings.advance();

        assertThat(Stream.of(peer, third).flatMap(heir -> sentTo(heir).stream()).filter(note -> note.hasPiece()))
                .hasSize(2);
    }
}
