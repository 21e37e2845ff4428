package io.nexusd.codec;

import io.nexusd.bus.Configuration.Shared;
import io.nexusd.bus.Configuration.SharedValue;
import io.nexusd.bus.Surveys.Answer;
import io.nexusd.bus.Surveys.Question;
import io.nexusd.bus.Surveys.Report;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.model.NodeId;
import io.nexusd.proto.survey.SurveyWire;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The questions and answers of surveys as protobuf. Decoding throws IllegalArgumentException for invalid content. */
public final class SurveyCodec {
    private SurveyCodec() {}

    public static SurveyWire.Question toWire(Question question) {
        return SurveyWire.Question.newBuilder()
                .setId(question.id())
                .setSubject(
                        switch (question.subject()) {
                            case SUMMARY -> SurveyWire.Subject.SUBJECT_SUMMARY;
                            case CONFIG -> SurveyWire.Subject.SUBJECT_CONFIG;
                            case GROUPS -> SurveyWire.Subject.SUBJECT_GROUPS;
                        })
                .setWithinMs(question.withinMs())
                .addAllAsked(question.asked().stream().map(NodeId::value).toList())
                .addAllExcluded(question.excluded().stream().map(NodeId::value).toList())
                .build();
    }

    public static Question fromWire(SurveyWire.Question in) {
        Subject subject =
                switch (in.getSubject()) {
                    case SUBJECT_SUMMARY -> Subject.SUMMARY;
                    case SUBJECT_CONFIG -> Subject.CONFIG;
                    case SUBJECT_GROUPS -> Subject.GROUPS;
                    case SUBJECT_UNSPECIFIED, UNRECOGNIZED ->
                        throw new IllegalArgumentException(
                                "subject is " + in.getSubjectValue() + "; this version knows 1 to 3");
                };
        return new Question(in.getId(), subject, in.getWithinMs(), ids(in.getAskedList()), ids(in.getExcludedList()));
    }

    private static Set<NodeId> ids(List<String> values) {
        return values.stream().map(NodeId::new).collect(Collectors.toSet());
    }

    /** Encodes an answer. Most nodes have the same configuration, so each distinct one is written once. */
    public static SurveyWire.Answer toWire(Answer answer) {
        SurveyWire.Answer.Builder out = SurveyWire.Answer.newBuilder();
        Map<Shared, Integer> indexes = new HashMap<>();
        for (Report report : answer.reports()) {
            SurveyWire.Report.Builder one =
                    SurveyWire.Report.newBuilder().setNode(report.node().value());
            report.summary().ifPresent(summary -> one.setSummary(NodeSummaryCodec.toWire(summary)));
            report.config()
                    .ifPresent(config -> one.setConfig(indexes.computeIfAbsent(
                            config, first -> out.addConfigs(toWire(first)).getConfigsCount() - 1)));
            out.addReports(one);
        }
        answer.failures().forEach((node, reason) -> out.putFailures(node.value(), reason));
        answer.groups().forEach(group -> out.addGroups(JobNoteCodec.toWire(group)));
        return out.build();
    }

    public static Answer fromWire(SurveyWire.Answer in) {
        List<Shared> configs =
                in.getConfigsList().stream().map(SurveyCodec::fromWire).toList();
        Map<NodeId, String> failures = new HashMap<>();
        in.getFailuresMap().forEach((node, reason) -> failures.put(new NodeId(node), reason));
        return new Answer(
                in.getReportsList().stream().map(one -> fromWire(one, configs)).toList(),
                failures,
                in.getGroupsList().stream().map(JobNoteCodec::fromWire).toList());
    }

    private static Report fromWire(SurveyWire.Report in, List<Shared> configs) {
        if (in.hasConfig() && Integer.compareUnsigned(in.getConfig(), configs.size()) >= 0) {
            throw new IllegalArgumentException(
                    "config is " + in.getConfig() + "; the answer has " + configs.size() + " configurations");
        }
        NodeId node = new NodeId(in.getNode());
        return new Report(
                node,
                in.hasSummary() ? Optional.of(NodeSummaryCodec.fromWire(node, in.getSummary())) : Optional.empty(),
                in.hasConfig() ? Optional.of(configs.get(in.getConfig())) : Optional.empty());
    }

    private static SurveyWire.Config toWire(Shared config) {
        SurveyWire.Config.Builder out = SurveyWire.Config.newBuilder();
        for (SharedValue value : config.values()) {
            out.addValuesBuilder().setKey(value.key()).setValue(value.value()).setHidden(value.hidden());
        }
        return out.build();
    }

    private static Shared fromWire(SurveyWire.Config in) {
        return new Shared(in.getValuesList().stream()
                .map(value -> new SharedValue(value.getKey(), value.getValue(), value.getHidden()))
                .toList());
    }
}
