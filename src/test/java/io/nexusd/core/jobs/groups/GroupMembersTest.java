package io.nexusd.core.jobs.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Groups;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Roster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMembersTest extends JobFixture {
    private final NodeId peer = server("a");

    private static Roster.Builder roster(String node, int revision, int workers) {
        return Roster.newBuilder()
                .setNode(node)
                .setRevision(revision)
                .addGroups(GroupState.newBuilder().setGroup(GROUP).setWorkers(workers));
    }

    private void receive(Groups.Builder note) {
        members.onGroups(peer, Note.newBuilder().setGroups(note).build());
    }

    private void receive(Roster.Builder roster) {
        receive(Groups.newBuilder().addRosters(roster));
    }

    private Groups greeting() {
        members.greet(peer, true);
        return lastTo(peer).getGroups();
    }

    private void lose(NodeId node) {
        members.onDown(node, RemovalReason.DEAD);
        TestPeers.remove(peers, node);
    }

    @Test
    void shouldAnnounceEachChangeOfItsMembers() {
        members.addPlain(8, List.of(GROUP));
        members.addPlain(9, List.of(GROUP));
        assertThat(groups.all()).isEmpty();
        worker(GROUP);
        assertThat(members.hasOnlyWorkers(GROUP)).isTrue();
        members.remove(8);
        members.remove(9);
        members.remove(77);
        assertThat(members.hasOnlyWorkers(GROUP)).isTrue();
        assertThat(sentTo(peer))
                .map(note -> note.getGroups().getRosters(0))
                .map(Roster::getRevision, roster -> roster.getGroups(0).getPlainMembers())
                .containsExactly(tuple(1L, 1), tuple(2L, 2), tuple(3L, 2), tuple(4L, 1), tuple(5L, 0));
    }

    @Test
    void shouldChargeWhatItKeepsOfEachNodeOfAGroup() {
        group(GROUP);
        long groupBytes = groups.bytes();

        receive(roster("a", 1, 1));
        long rosterBytes = members.bytes();
        assertThat(rosterBytes).as("a roster").isPositive();
        assertThat(groups.bytes()).as("with a node").isGreaterThan(groupBytes);
        receive(roster("a", 2, 2));
        receive(roster("a", 3, 1).setWhole(true));
        assertThat(members.bytes()).isEqualTo(rosterBytes);

        lose(peer);
        assertThat(groups.bytes()).as("with an absent node").isGreaterThan(groupBytes);

        pass(DAY);
        members.tick();
        assertThat(members.bytes()).isZero();
        assertThat(groups.bytes()).isEqualTo(groupBytes);
    }

    @Test
    void shouldGreetWithTheIdleTimesOfGroupsThatHaveNotExpired() {
        worker(GROUP);
        groups.expire(group("$share/old/j"));
        pass(MINUTE);
        worker(OTHER);
        members.remove(1);
        pass(HOUR);
        assertThat(greeting().getKnownList()).map(GroupState::getIdleMs).containsExactly(HOUR, 0L);
    }

    @Test
    void shouldAskOnceForAGreetingAfterAMissedRevision() {
        receive(roster("a", 1, 1));
        receive(roster("a", 1, 7));
        assertThat(sentTo(peer)).isEmpty();
        receive(roster("a", 3, 3));
        receive(roster("a", 4, 4));
        assertThat(sentTo(peer)).map(Note::getConfused).containsExactly(true);
        assertThat(group(GROUP).workers()).isOne();
        receive(Groups.newBuilder()
                .setGreeting(true)
                .addRosters(roster("a", 4, 4).setWhole(true)));
        assertThat(group(GROUP).workers()).isEqualTo(4);
        receive(roster("a", 9, 1));
        assertThat(lastTo(peer).getConfused()).isTrue();
    }

    @Test
    void shouldReplaceAllGroupsOfANodeWithAWholeRoster() {
        receive(roster("a", 1, 1));
        receive(roster("a", 2, 0).clearGroups().setWhole(true));
        assertThat(group(GROUP).workers()).isZero();
        assertThat(members.nodesWithAny(GROUP::equals)).isEmpty();
    }

    @Test
    void shouldApplyARosterThatHasPrecededItsNode() {
        receive(roster("b", 1, 2));
        assertThat(groups.all()).isEmpty();
        assertThat(greeting().getRostersCount()).isOne();
        NodeId late = server("b");
        members.onUp(late);
        assertThat(group(GROUP).workersOn(late)).isEqualTo(2);
        lose(late);
        assertThat(greeting().getRostersCount()).isZero();
        members.onUp(server("b"));
        assertThat(greeting().getRostersCount()).isOne();
    }

    @Test
    void shouldForgetTheRosterOfAStrangerAfterTenMinutes() {
        receive(roster("a", 1, 1));
        receive(roster("b", 1, 1));
        assertBeyond(10 * MINUTE, () -> {
            members.tick();
            return greeting().getRostersCount() == 1;
        });
        assertThat(members.hasStated(peer, GROUP)).isTrue();
    }

    @Test
    void shouldRememberANodeWithoutWorkersForTenMinutes() {
        receive(roster("a", 1, 0));
        assertThat(members.hasStated(peer, GROUP)).isFalse();
        assertBeyond(10 * MINUTE, () -> {
            members.tick();
            return members.nodesWithAny(GROUP::equals).isEmpty();
        });
    }

    @Test
    void shouldCountEarlierPlainMembersWhenAGroupBegins() {
        announce(peer, GroupState.newBuilder().setPlainMembers(1));
        members.addPlain(9, List.of(GROUP));
        assertThat(members.hasStated(peer, GROUP)).isTrue();
        assertThat(groups.all()).isEmpty();
        announce(server("b"), GroupState.newBuilder().setWorkers(1));
        assertThat(group(GROUP).nodes()).hasSize(3);
        assertThat(effects.events).containsExactly("learned " + GROUP);
    }

    @Test
    void shouldTakeTheEarliestBeginning() {
        List.of(50, 0, 50, 40, 60)
                .forEach(since ->
                        announce(peer, GroupState.newBuilder().setWorkers(1).setSince(since)));
        assertThat(effects.events).containsExactly("learned " + GROUP, "older 40");
        assertThat(group(GROUP).since()).isEqualTo(40);
    }

    @Test
    void shouldKeepADeclarationUntilItsNodeRunsWithoutIt() {
        receive(Groups.newBuilder()
                .setGreeting(true)
                .addKnown(GroupState.newBuilder().setGroup(GROUP).addAllDeclarers(List.of("a", "away", "self"))));
        assertThat(group(GROUP).declarers).containsExactly("away");
        announce(peer, GroupState.newBuilder().setDeclared(true).setConfigured(true));
        lose(peer);
        assertThat(group(GROUP).declarers).containsExactly("a", "away");
        assertThat(group(GROUP).isCutOff()).isTrue();
    }

    @Test
    void shouldExpectSilentWorkersBackForADay() {
        receive(roster("a", 1, 1));
        lose(peer);
        assertThat(group(GROUP).idleFromNs()).isEqualTo(nowNs + ns(DAY));
        assertAfter(HOUR, () -> !members.mayMissNodes());
        assertAfter(23 * HOUR, () -> {
            members.tick();
            return !group(GROUP).isCutOff();
        });
    }

    @Test
    void shouldEndTheAbsenceWhenANodeReturnsAtTheAddress() {
        receive(roster("a", 1, 1));
        lose(peer);
        pass(MINUTE);
        members.onUp(server("b"));
        assertThat(group(GROUP).isCutOff()).isTrue();
        NodeId next = new NodeId("a2");
        TestPeers.meet(peers, new NodeIdentity(next, "c", "a", new Endpoint("a", 5671), 0, 2, "", 2));
        members.onUp(next);
        assertThat(group(GROUP).isCutOff()).isFalse();
        assertThat(group(GROUP).idleFromNs()).isEqualTo(nowNs);
        assertThat(members.mayMissNodes()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"LEFT, 1, false, false", "DEAD, 1, true, true", "DEAD, 0, false, true", "DEAD, 0, true, false"})
    void shouldNotCountWorkersAsCutOffThatHaveEnded(
            RemovalReason reason, int count, boolean isRefused, boolean isExpected) {
        group(GROUP);
        announce(peer, GroupState.newBuilder().setWorkers(count).setPlainMembers(1));
        if (isRefused) {
            TestPeers.refuse(peers, peer);
        }
        members.onDown(peer, reason);
        members.tick();
        assertThat(group(GROUP).isCutOff()).isFalse();
        assertThat(group(GROUP).absent.containsKey(peer)).isEqualTo(isExpected);
    }

    @Test
    void shouldMissOnlyNodesOfTheRankThatOwnsJobs() {
        NodeId above = TestPeers.add(peers, "disk", Rank.SERVER_WITH_DISK);
        lose(TestPeers.add(peers, "sidecar", Rank.SIDECAR));
        lose(peer);
        assertThat(members.mayMissNodes()).isFalse();
        lose(above);
        assertThat(members.mayMissNodes()).isTrue();
    }

    @Test
    void shouldKnowWhetherAGroupPredatesAWorker() {
        worker(GROUP);
        worker(GROUP);
        assertThat(members.predate(1, key -> true)).isFalse();
        assertThat(members.predate(2, key -> true)).isTrue();
        assertThat(members.predate(2, key -> false)).isFalse();
    }

    @Test
    void shouldCapAWorkerThatSpreadsWhileThereAreOthers() {
        Workers.Worker other = worker(GROUP);
        assertThat(members.isSpread(GROUP)).isFalse();
        members.remove(other.handle);
        Workers.Worker worker = mqttWorker(GROUP);
        worker.setCredit(100);
        assertThat(members.isSpread(GROUP)).isTrue();
        assertThat(worker.free()).isEqualTo(100);
        worker(GROUP);
        assertThat(worker.free()).isEqualTo(32);
    }
}
