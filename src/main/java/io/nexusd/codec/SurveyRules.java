package io.nexusd.codec;

import io.nexusd.model.Endpoint;
import io.nexusd.model.note.JobNote.Figures;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Identity;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;
import java.util.Collection;
import java.util.List;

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
        answer.getGroupsList().forEach(JobNoteCodec::fromWire);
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

    public static List<Figures> figures(List<Wire.Figures> groups) {
        return groups.stream().map(JobNoteCodec::fromWire).toList();
    }

    public static List<Wire.Figures> toWire(Collection<Figures> groups) {
        return groups.stream().map(JobNoteCodec::toWire).toList();
    }
}
