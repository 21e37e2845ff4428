package io.nexusd.codec;

import io.nexusd.model.Endpoint;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Identity;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;

/** Validates the questions and answers of surveys on their arrival. An invalid one is refused with INVALID_ARGUMENT. */
public final class SurveyRules {
    private SurveyRules() {}

    public static Question checked(Question question) {
        if (question.getSubject() == Subject.SUBJECT_UNSPECIFIED || question.getSubject() == Subject.UNRECOGNIZED) {
            throw GrpcStatusException.invalid(
                    "subject is " + question.getSubjectValue() + "; this version knows 1 to 4");
        }
        return question;
    }

    /** Also throws IllegalArgumentException for an invalid group or endpoint. */
    public static Answer checked(Answer answer) {
        answer.getGroupsList().forEach(figures -> NoteRules.group(figures.getGroup()));
        for (Report report : answer.getReportsList()) {
            if (report.hasConfig() && Integer.compareUnsigned(report.getConfig(), answer.getConfigsCount()) >= 0) {
                throw GrpcStatusException.invalid("config is " + report.getConfig() + "; the answer has "
                        + answer.getConfigsCount() + " configurations");
            }
            if (report.hasSummary()) {
                Identity self = report.getSummary().getSelf();
                Endpoint.advertised(self.getRpcHost(), self.getRpcPort());
            }
        }
        return answer;
    }
}
