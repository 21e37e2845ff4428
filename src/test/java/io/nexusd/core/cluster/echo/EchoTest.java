package io.nexusd.core.cluster.echo;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EchoTest {
    private final List<String> sent = new ArrayList<>();
    private final Echo<String, String, String> echo = new Echo<>(
            2,
            answers -> String.join("+", answers),
            (question, parent, merged) -> sent.add(question + " to " + parent + ": " + merged));

    @Test
    void shouldSendMergedAnswersToTheFirstSenderOfTheLatestRound() {
        echo.hear("q", 1, "first").orElseThrow().add("own");
        assertThat(echo.hear("q", 1, "second")).isEmpty();
        echo.find("q").orElseThrow().add("child");
        echo.flush();
        echo.hear("q", 2, "third").orElseThrow().add("late");
        echo.flush();
        echo.flush();

        assertThat(sent).containsExactly("q to first: own+child", "q to third: late");
    }

    @Test
    void shouldAnswerAnAuthorThatAsksDirectlyWithoutBeginningARound() {
        assertThat(echo.hear("q", 1, "neighbour")).isPresent();
        echo.hearDirectly("q", "author").add("own");
        echo.flush();

        assertThat(sent).containsExactly("q to author: own");
        assertThat(echo.hear("q", 1, "neighbour")).isEmpty();
    }

    @Test
    void shouldHoldAnswersUntilAllAreThereAlsoForAQuestionThatGaveWay() {
        Echo<String, String, String>.Branch branch = echo.hear("q", 1, "caller").orElseThrow();
        branch.expect(2);
        branch.add("own");
        echo.flush();
        assertThat(sent).isEmpty();

        assertThat(echo.hear("r", 1, "caller")).isPresent();
        assertThat(echo.hear("s", 1, "caller")).isPresent();
        branch.add("child");
        echo.flush();

        assertThat(echo.find("q")).isEmpty();
        assertThat(sent).containsExactly("q to caller: own+child");
    }

    @Test
    void shouldForgetAQuestionWithItsAnswers() {
        echo.hear("q", 1, "parent").orElseThrow().add("own");
        echo.forget("q");
        echo.flush();

        assertThat(sent).isEmpty();
        assertThat(echo.hear("q", 1, "parent")).isPresent();
    }

    @Test
    void shouldForgetAQuestionWhenItsTimeIsOver() {
        echo.hear("q", 1, "parent").orElseThrow().keepUntil(10);

        echo.expire(9);
        assertThat(echo.find("q")).isPresent();
        echo.expire(10);
        assertThat(echo.find("q")).isEmpty();
    }

    @Test
    void shouldNameEachMemberOnceForEqualAnswers() {
        NodeId a = new NodeId("a");
        NodeId b = new NodeId("b");

        assertThat(Echo.byValue(List.of(Map.of(7, List.of(a)), Map.of(8, List.of(b)), Map.of(7, List.of(b, a)))))
                .isEqualTo(Map.of(7, List.of(a, b), 8, List.of(b)));
    }
}
