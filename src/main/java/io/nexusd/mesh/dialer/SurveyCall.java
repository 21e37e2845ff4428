package io.nexusd.mesh.dialer;

import io.nexusd.codec.SurveyRules;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.vertx.core.Future;
import java.util.Optional;

/** Passes the question of a survey to a neighbour. */
final class SurveyCall {
    private SurveyCall() {}

    /**
     * Makes the call on the connection of a link.
     *
     * @param link null if it is down
     */
    static Future<Answer> over(Link link, Question question) {
        return Optional.ofNullable(link)
                .flatMap(Link::client)
                .map(client -> client.unary("Survey", question)
                        .map(bytes -> SurveyRules.checked(bytes.parsedFromNode(Answer.parser()))))
                .orElseGet(() -> Future.failedFuture("the link is down"));
    }
}
