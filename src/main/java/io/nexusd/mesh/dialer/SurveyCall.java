package io.nexusd.mesh.dialer;

import io.nexusd.bus.Surveys.Answer;
import io.nexusd.bus.Surveys.Question;
import io.nexusd.codec.SurveyCodec;
import io.nexusd.proto.survey.SurveyWire;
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
                .map(client -> client.unary("Survey", SurveyCodec.toWire(question))
                        .map(bytes -> SurveyCodec.fromWire(bytes.parsed(SurveyWire.Answer.parser()))))
                .orElseGet(() -> Future.failedFuture("the link is down"));
    }
}
