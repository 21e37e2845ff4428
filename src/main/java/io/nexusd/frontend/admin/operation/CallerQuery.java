package io.nexusd.frontend.admin.operation;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.Topic;
import io.nexusd.proto.views.CallerView;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Action;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.vertx.core.Future;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The request by which a client learns who it is for this node, and what it may do. */
final class CallerQuery {
    private CallerQuery() {}

    static Future<CallerView> answer(Call call, ApiRequest request) {
        Caller caller = call.caller();
        Optional<AccessRules.Rights> rights = call.access().rights(caller);
        Optional<Refusal> refusal = call.access().refusal(caller, Requirement.INSPECT);
        Function<Action, List<String>> filters =
                action -> rights.map(limited -> limited.topics(action)).orElse(List.of("#"));
        CallerView.Builder view = CallerView.newBuilder()
                .setPrincipal(caller.principal())
                .setProof(caller.proof().name().toLowerCase(Locale.ROOT))
                .setCredentialRequired(call.access().isCredentialRequired())
                .setInspect(refusal.isEmpty())
                .setInspectProblem(refusal.map(Refusal::text).orElse(""));
        view.getRightsBuilder()
                .addAllPublish(filters.apply(Action.PUBLISH))
                .addAllRetain(filters.apply(Action.RETAIN))
                .addAllSubscribe(filters.apply(Action.SUBSCRIBE))
                .addAllWatch(filters.apply(Action.WATCH));
        String topic = request.text("topic", "");
        if (!topic.isEmpty()) {
            GrpcStatusException.refuseIf(Topic.problemWithTopic(topic));
            view.getTopicBuilder()
                    .setTopic(topic)
                    .setPublish(rights.map(one -> one.publish(topic).allowed()).orElse(true))
                    .setRetain(rights.map(one -> one.retain(topic).allowed()).orElse(true))
                    .setSubscribe(rights.map(one -> one.subscribe(topic, "").allowed())
                            .orElse(true))
                    .setWatch(rights.map(one -> one.watch(topic).allowed()).orElse(true));
        }
        return Future.succeededFuture(view.build());
    }
}
