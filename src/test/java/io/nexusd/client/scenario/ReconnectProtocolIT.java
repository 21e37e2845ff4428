package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;

import com.google.protobuf.ByteString;
import io.nexusd.client.scenario.ScriptedDaemon.OpenCall;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.JobClaim;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Pause;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** What clients do when calls end or stay unanswered. The scenarios mostly wait, so all languages run at the same time. */
@LongRun
class ReconnectProtocolIT {
    /** Longer than clients claim a rejected job. */
    private static final int AFTER_CLAIMS_S = 31;

    private static final long OTHER_DELIVERY = 100;

    private static List<Application> applications = List.of();

    @BeforeAll
    static void start() {
        applications = Application.inEachLanguage();
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
    }

    /** These scenarios wait for times that a test cannot shorten, so they run side by side. */
    @TestFactory
    List<DynamicContainer> shouldLetClaimsExpire() {
        return List.of(
                dynamicContainer("a due job", inEachLanguage(ReconnectProtocolIT::postponesNoDueJobAgain)),
                dynamicContainer("a failure", inEachLanguage(ReconnectProtocolIT::claimsNoJobThatHasFailedLongAgo)),
                dynamicContainer("a late retry", inEachLanguage(ReconnectProtocolIT::runsALateRetry)));
    }

    /** A postponement uses no attempt, so the job that has become due looks like the answer to its claim. */
    private static void postponesNoDueJobAgain(TrackedQueue queue, ScriptedDaemon daemon) {
        workAfterOtherJob(queue, daemon);
        daemon.send(delivery(1, "0 postpone 5000"));
        awaitReport(daemon, report -> report.getReleasedList().contains(1L));
        reconnect(daemon, daemon::cut);
        Pause.seconds(6);
        daemon.send(delivery(2, "0 postpone 5000"));
        AckRequest outcome = awaitReport(
                daemon,
                report -> report.getReleasedList().contains(2L)
                        || report.getDeliveryIdsList().contains(2L));
        assertThat(outcome.getReleaseDelayMs()).isZero();
    }

    /** The claim would take the job from another worker that runs the same attempt. */
    @TestFactory
    List<DynamicTest> shouldNotClaimAPostponedJobThatIsDue() {
        return inEachLanguage((queue, daemon) -> {
            workAfterOtherJob(queue, daemon);
            daemon.send(delivery(1, "0 postpone 1"));
            awaitReport(daemon, report -> report.getReleasedList().contains(1L));
            Pause.seconds(1);
            assertClaimsNoReturnedJob(daemon);
        });
    }

    private static void claimsNoJobThatHasFailedLongAgo(TrackedQueue queue, ScriptedDaemon daemon) {
        workAfterOtherJob(queue, daemon);
        daemon.send(delivery(1, "0 json 0"));
        awaitReport(daemon, AckRequest::getGiveUp);
        Pause.seconds(AFTER_CLAIMS_S);
        assertClaimsNoReturnedJob(daemon);
    }

    @TestFactory
    List<DynamicTest> shouldRepeatARecentRejection() {
        return inEachLanguage((queue, daemon) -> {
            work(queue, "");
            daemon.send(delivery(1, "0 json 0"));
            awaitReport(daemon, AckRequest::getGiveUp);
            reconnect(daemon, daemon::cut);
            daemon.send(delivery(2, "0 sleep 0"));
            awaitReport(
                    daemon,
                    report -> report.getGiveUp() && report.getRejectedList().contains(2L));
        });
    }

    @TestFactory
    List<DynamicTest> shouldRepeatAPostponementThatIsNotOver() {
        return inEachLanguage((queue, daemon) -> {
            work(queue, "");
            daemon.send(delivery(1, "0 postpone 3600000"));
            awaitReport(daemon, report -> report.getReleasedList().contains(1L));
            reconnect(daemon, daemon::cut);
            daemon.send(delivery(2, "0 postpone 3600000"));
            AckRequest repeated =
                    awaitReport(daemon, report -> report.getReleasedList().contains(2L));
            assertThat(repeated.getReleaseDelayMs()).isBetween(3_000_000L, 3_600_000L);
        });
    }

    /** The retry of an operator counts the attempts from the beginning. */
    private static void runsALateRetry(TrackedQueue queue, ScriptedDaemon daemon) {
        Role worker = work(queue, "");
        daemon.send(delivery(1, "0 json 0"));
        awaitReport(daemon, AckRequest::getGiveUp);
        reconnect(daemon, daemon::cut);
        Pause.seconds(AFTER_CLAIMS_S);
        daemon.send(delivery(2, "0 sleep 0"));
        AckRequest outcome = awaitReport(
                daemon,
                report -> report.getDeliveryIdsCount() > 0
                        || report.getRejectedList().contains(2L));
        assertThat(outcome.getDeliveryIdsList()).containsExactly(2L);
        worker.awaitEvents("started", 2);
    }

    @TestFactory
    List<DynamicTest> shouldClaimAJobOnceThatRunsAfterAPostponement() {
        return inEachLanguage((queue, daemon) -> {
            Role worker = work(queue, "concurrency=2");
            daemon.send(delivery(1, "0 postpone 1"));
            awaitReport(daemon, report -> report.getReleasedList().contains(1L));
            // The first handler may not have returned yet.
            Pause.seconds(1);
            daemon.send(delivery(2, "0 sleep 3600000"));
            worker.awaitEvents("started", 2);
            assertClaimsNoReturnedJob(daemon);
        });
    }

    /** Behind a balancer, a report with the ids of the earlier stream would reach the new stream, and stop its deliveries. */
    @TestFactory
    List<DynamicTest> shouldNotReportAHandlerAsBlockedAfterADrain() {
        return inEachLanguage((queue, daemon) -> {
            Role worker = work(queue, "limit=3000 allows=3600000");
            daemon.send(delivery(1, "0 sleep 3600000"));
            worker.awaitEvents("started", 1);
            reconnect(daemon, daemon::drain);
            daemon.send(delivery(2, "0 sleep 3600000"));
            for (int renewal = 0; renewal < 8; renewal++) {
                awaitReport(daemon, report -> report.getExtendedList().contains(2L));
                // A busy machine may have blocked the handler before the drain.
                daemon.reports().removeIf(renewal < 2 ? _ -> true : report -> report.getExtendedCount() > 0);
            }
            assertThat(daemon.reports()).extracting(AckRequest::getBlockedAfter).doesNotContain(1L);
        });
    }

    @TestFactory
    List<DynamicTest> shouldKeepAResentMessageInDoubtThatIsRefused() {
        return inEachLanguage((queue, _) -> assertInDoubt(queue, "lost/refused"));
    }

    @TestFactory
    List<DynamicTest> shouldKeepAResentMessageInDoubtThatNoDaemonTakes() {
        return inEachLanguage((queue, _) -> assertInDoubt(queue, "lost/draining"));
    }

    /** A publish that awaits its delivery may have a call of its own. */
    @TestFactory
    List<DynamicTest> shouldKeepAMessageInDoubtWhoseCallIsCutOff() {
        return inEachLanguage((queue, daemon) -> {
            for (GrpcStatus status : List.of(
                    GrpcStatus.CANCELLED, GrpcStatus.DEADLINE_EXCEEDED, GrpcStatus.INTERNAL, GrpcStatus.UNKNOWN)) {
                Role publisher = queue.send("job", "awaits=1 topic=held");
                daemon.awaitCall().end(status, "cut");
                publisher.awaitEvents("outcome", 1);
                assertThat(publisher.events("outcome").getFirst()).containsPattern("may (be|have been) published");
            }
        });
    }

    @TestFactory
    List<DynamicTest> shouldAcknowledgeARequestAfterTheReceiptOfItsReply() {
        return inEachLanguage((queue, daemon) -> {
            queue.run("respond", "ack=true group=workers limit=300 allows=3600000");
            daemon.send(request("0 sleep 0"));
            OpenCall reply = daemon.awaitCall();
            // Renewals of the lease show that the client has had the time to acknowledge.
            for (int renewal = 0; renewal < 2; renewal++) {
                daemon.reports().removeIf(report -> report.getDeliveryIdsCount() == 0);
                awaitReport(daemon, report -> report.getExtendedCount() + report.getDeliveryIdsCount() > 0);
            }
            assertThat(daemon.reports()).flatMap(AckRequest::getDeliveryIdsList).isEmpty();
            confirm(reply);
            awaitReport(daemon, report -> report.getDeliveryIdsList().contains(1L));
        });
    }

    @TestFactory
    List<DynamicTest> shouldRejectARequestWhoseReplyIsUnconfirmed() {
        return inEachLanguage((queue, daemon) -> assertThat(isAcknowledged(queue, daemon, Map.of("reply-to", "doubt")))
                .isFalse());
    }

    @TestFactory
    List<DynamicTest> shouldRejectARequestWhoseAnswersAreRefusedForNow() {
        return inEachLanguage((queue, daemon) -> assertThat(isAcknowledged(queue, daemon, Map.of("reply-to", "lonely")))
                .isFalse());
    }

    @TestFactory
    List<DynamicTest> shouldRejectARequestWhoseAnswersFindNoRoom() {
        return inEachLanguage(
                (queue, daemon) -> assertThat(isAcknowledged(queue, daemon, Map.of("reply-to", "crowded")))
                        .isFalse());
    }

    @TestFactory
    List<DynamicTest> shouldAcknowledgeARequestWhoseSenderHasStoppedWaiting() {
        Map<String, String> headers = Map.of("reply-to", "doubt", "reply-deadline", "1700000000000");
        return inEachLanguage((queue, daemon) ->
                assertThat(isAcknowledged(queue, daemon, headers)).isTrue());
    }

    @TestFactory
    List<DynamicTest> shouldAcknowledgeARequestThatNoAttemptCanAnswer() {
        return inEachLanguage((queue, daemon) -> assertThat(isAcknowledged(queue, daemon, Map.of("reply-to", "denied")))
                .isTrue());
    }

    private static boolean isAcknowledged(TrackedQueue queue, ScriptedDaemon daemon, Map<String, String> headers) {
        queue.run("respond", "ack=true group=workers");
        MessageEvent.Builder request = delivery(1, "0 sleep 0").toBuilder();
        request.getMessageBuilder().putAllHeaders(headers);
        daemon.send(request.build());
        AckRequest outcome =
                awaitReport(daemon, report -> report.getDeliveryIdsCount() + report.getRejectedCount() > 0);
        assertThat(outcome.getGiveUp()).isFalse();
        return outcome.getDeliveryIdsCount() > 0;
    }

    @Test
    void shouldReportARemovedSubscriptionInJavaScript() {
        Application node = applications.stream()
                .filter(application -> application.language() == Language.JAVASCRIPT)
                .findFirst()
                .orElseThrow();
        run(node, (queue, daemon) -> {
            Role listener = queue.run("listen", "");
            daemon.remove();
            listener.awaitEvents("problem", 1);
            assertThat(listener.events("problem").getFirst()).contains("removed at the daemon");
        });
    }

    @TestFactory
    List<DynamicTest> shouldAnswerARequestAtTheTimeLimitOfItsResponder() {
        return inEachLanguage((queue, daemon) -> {
            Role responder = queue.run("respond", "ack=true group=workers allows=100");
            // In asyncio the cancellation passes through the responder. The others return when they see it.
            boolean isAsyncio = responder.application().language() == Language.ASYNCIO;
            daemon.send(request(isAsyncio ? "0 sleep 3600000" : "0 stop 3600000"));
            confirm(daemon.awaitCall());
            awaitReport(daemon, AckRequest::getTimedOut);
        });
    }

    private static void assertInDoubt(TrackedQueue queue, String topic) {
        assertThat(queue.run("job", "resends=1 topic=" + topic).events("outcome"))
                .singleElement()
                .asString()
                .contains("may have been published")
                .doesNotStartWith("TEMPORARY");
    }

    private static Role work(TrackedQueue queue, String options) {
        return queue.run("work", "ack=true group=workers " + options);
    }

    /** The other job is acknowledged, so that each new stream has a claim. */
    private static void workAfterOtherJob(TrackedQueue queue, ScriptedDaemon daemon) {
        work(queue, "");
        MessageEvent.Builder other = delivery(OTHER_DELIVERY, "other sleep 0").toBuilder();
        other.getMessageBuilder().setMessageId("other").setSourceSequence(2);
        daemon.send(other.build());
        awaitReport(daemon, report -> report.getDeliveryIdsList().contains(OTHER_DELIVERY));
    }

    private static void assertClaimsNoReturnedJob(ScriptedDaemon daemon) {
        assertThat(reconnect(daemon, daemon::cut))
                .extracting(JobClaim::getRejected)
                .containsExactly(false);
    }

    /** Returns the claims on the new stream. */
    private static List<JobClaim> reconnect(ScriptedDaemon daemon, Runnable interruption) {
        interruption.run();
        return awaitReport(daemon, report -> report.getClaimsCount() > 0).getClaimsList();
    }

    private static AckRequest awaitReport(ScriptedDaemon daemon, Predicate<AckRequest> isWanted) {
        Application.waitFor("a report", () -> daemon.reports().stream().anyMatch(isWanted));
        return daemon.reports().stream().filter(isWanted).findFirst().orElseThrow();
    }

    private static void confirm(OpenCall publish) {
        publish.write(PublishBatchResponse.newBuilder()
                .addResponses(PublishResponse.newBuilder().setSuccess(true))
                .build());
    }

    /** The test answers the publish of its reply. */
    private static MessageEvent request(String text) {
        MessageEvent.Builder request = delivery(1, text).toBuilder();
        request.getMessageBuilder().putHeaders("reply-to", "held");
        return request.build();
    }

    /** Each is the first attempt of the same job. */
    private static MessageEvent delivery(long deliveryId, String text) {
        return MessageEvent.newBuilder()
                .setMessage(Message.newBuilder()
                        .setMessageId("job")
                        .setTopic("jobs")
                        .setSourceNodeId("origin")
                        .setSourceSequence(1)
                        .setDeliveryId(deliveryId)
                        .setDeliveryCount(1)
                        .setPayload(ByteString.copyFromUtf8(text)))
                .build();
    }

    private static List<DynamicTest> inEachLanguage(BiConsumer<TrackedQueue, ScriptedDaemon> scenario) {
        return applications.stream()
                .map(application -> {
                    CompletableFuture<Void> result =
                            CompletableFuture.runAsync(() -> run(application, scenario), Thread.ofPlatform()::start);
                    return DynamicTest.dynamicTest(application.language().name(), result::join);
                })
                .toList();
    }

    private static void run(Application application, BiConsumer<TrackedQueue, ScriptedDaemon> scenario) {
        try (ScriptedDaemon daemon = new ScriptedDaemon();
                TrackedQueue queue = new TrackedQueue(application, daemon.address())) {
            scenario.accept(queue, daemon);
        }
    }
}
