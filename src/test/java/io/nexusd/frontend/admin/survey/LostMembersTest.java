package io.nexusd.frontend.admin.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Membership.PeerDown;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.proto.survey.SurveyWire.Answer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostMembersTest {
    private final LostMembers lost = new LostMembers();

    @Test
    void shouldNameADeadServerUntilItIsDismissedAndNoneThatHasLeft() {
        remove(node("1", "crashed"), RemovalReason.DEAD);
        remove(node("2", "stopped"), RemovalReason.LEFT);

        assertThat(verdicts(40_000)).containsExactly("crashed BAD [did not answer: it was removed as dead 40 s ago]");
        assertThat(verdicts(90_000)).containsExactly("crashed WATCH [did not answer: it was removed as dead 90 s ago]");
        assertThat(verdicts(86_400_000)).hasSize(1);
        assertThat(lost.dismiss("stopped")).isFalse();
        assertThat(lost.dismiss("crashed")).isTrue();
        assertThat(verdicts(86_400_000)).isEmpty();
    }

    @Test
    void shouldForgetAMemberThatReturnsOrIsRestarted() {
        remove(node("1", "paused"), RemovalReason.DEAD);
        remove(node("2", "restarted"), RemovalReason.DEAD);
        lost.onUp(node("1", "paused"), 0);
        lost.onUp(node("3", "restarted"), 0);

        assertThat(verdicts(1000)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, 1, 5000, 0", "10.0.0.1, 1, 5000, 1", "10.0.0.2, -1, 5000, 1", "10.0.0.2, 1, 600000, 1"})
    void shouldForgetAServerThatHasReturnedElsewhereBeforeItsRemoval(
            String host, long startedAtMs, long removedAtMs, int reported) {
        NodeIdentity former = node("1", "server-0");
        lost.onUp(former, 0);
        lost.onUp(
                new NodeIdentity(
                        new NodeId("2"), "default", "server-0", new Endpoint(host, 5681), 5672, 2, "1", startedAtMs),
                0);

        lost.onDown(new PeerDown(former.id(), RemovalReason.DEAD, Optional.empty()), removedAtMs);

        assertThat(verdicts(removedAtMs)).hasSize(reported);
    }

    @Test
    void shouldNotTakeASidecarOfTheSameHostForTheRestartOfAServer() {
        remove(node("1", "host"), RemovalReason.DEAD);
        lost.onUp(node("2", "host").withRole(Settings.Role.SIDECAR, false), 0);

        assertThat(verdicts(1000)).containsExactly("host BAD [did not answer: it was removed as dead 1 s ago]");
    }

    @Test
    void shouldForgetASidecarAfterFiveMinutes() {
        remove(node("1", "pod").withRole(Settings.Role.SIDECAR, false), RemovalReason.DEAD);

        assertThat(verdicts(90_000)).hasSize(1);
        assertThat(verdicts(300_000)).isEmpty();
    }

    private void remove(NodeIdentity node, RemovalReason reason) {
        lost.onUp(node, 0);
        lost.onDown(new PeerDown(node.id(), reason, Optional.empty()), 0);
    }

    private List<String> verdicts(long nowMs) {
        Result result =
                new Result(0, new Peers(node("0", "self"), List.of()), Answer.getDefaultInstance(), lost.recent(nowMs));
        return MeshHealth.of(result, VisibleTopics.ALL, 10).getNodesList().stream()
                .filter(one -> !one.getName().equals("self"))
                .map(one -> one.getName() + " " + one.getLevel().toUpperCase(Locale.ROOT) + " " + one.getFindingsList())
                .toList();
    }

    private static NodeIdentity node(String id, String name) {
        return new NodeIdentity(new NodeId(id), "default", name, new Endpoint("10.0.0.1", 5671), 5672, 2, "1", 0);
    }
}
