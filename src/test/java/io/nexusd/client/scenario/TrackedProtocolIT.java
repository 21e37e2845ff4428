package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.nexusd.client.JobWatch;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.scenario.ScriptedDaemon.OpenCall;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.CancelledJobs;
import io.nexusd.proto.sidecar.JobOutput;
import io.nexusd.proto.sidecar.JobStage;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.proto.sidecar.WatchJobsRequest;
import io.nexusd.proto.sidecar.WatchJobsResponse;
import io.nexusd.testkit.LongRun;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What clients send about tracked jobs, in orders of events that a real daemon has only by chance. */
@LongRun
class TrackedProtocolIT {
    private static final int UNKNOWN_FIELD = 99;

    private static List<Application> applications = List.of();

    private interface Scenario {
        void run(TrackedQueue queue, ScriptedDaemon daemon) throws InvalidProtocolBufferException;
    }

    @BeforeAll
    static void start() {
        applications = Application.inEachLanguage();
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
    }

    @Test
    void shouldWatchAllJobsOnOneStreamAndAddThemAgain() throws InvalidProtocolBufferException {
        List<String> ids =
                IntStream.range(0, 200).mapToObj(number -> "job-" + number).toList();
        inEachLanguage((queue, daemon) -> {
            Role waiter = queue.send("result", "job=" + String.join(",", ids));
            awaitAdded(daemon, ids).end(GrpcStatus.UNAVAILABLE, "cut");
            OpenCall second = awaitAdded(daemon, ids);
            ids.forEach(id -> second.write(state(id, JobStage.JOB_EXPIRED)));
            waiter.awaitEvents("did", 1);
            assertThat(waiter.events("result")).hasSameSizeAs(ids).containsOnly("expired");
        });
    }

    @Test
    void shouldNotRepeatAStateOnANewStream() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            Role watcher = queue.send("track", "job=a");
            for (int stream = 0; stream < 3; stream++) {
                OpenCall call = daemon.awaitCall();
                call.write(state("a", JobStage.JOB_WAITING));
                watcher.awaitEvents("state", 1);
                call.end(GrpcStatus.UNAVAILABLE, "cut");
            }
            daemon.awaitCall().write(state("a", JobStage.JOB_DELETED));
            watcher.awaitEvents("did", 1);
            assertThat(watcher.events("state")).containsExactly("waiting", "deleted");
        });
    }

    /** An id that is added again can cross the last state of its job, which an operator then retries. */
    @Test
    void shouldRemoveAJobThatHasNoWatcher() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            Role watcher = queue.send("track", "job=a");
            OpenCall call = daemon.awaitCall();
            call.write(state("b", JobStage.JOB_WAITING));
            WatchJobsRequest next =
                    WatchJobsRequest.parseFrom(daemon.awaitCall().request());
            assertThat(next.getRemoveList()).containsExactly("b");
            call.write(state("a", JobStage.JOB_DELETED));
            watcher.awaitEvents("did", 1);
        });
    }

    @Test
    void shouldLimitTheWaitForTheFirstStateInJava() {
        try (ScriptedDaemon daemon = new ScriptedDaemon();
                NexusdClient client = NexusdClient.builder(daemon.address())
                        .timeout(Duration.ofMillis(100))
                        .connect()) {
            JobWatch patient = client.watchJob("b", ChronoUnit.FOREVER.getDuration(), _ -> {});
            OpenCall call = daemon.awaitCall();
            assertThat(client.watchJob("a", _ -> {}).ended())
                    .failsWithin(Application.LIMIT)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            NexusdException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.UNAVAILABLE));
            call.write(state("b", JobStage.JOB_DELETED));
            assertThat(patient.ended()).succeedsWithin(Application.LIMIT);
        }
    }

    @Test
    void shouldSayThatADaemonIsTooOld() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            Role waiter = queue.send("result", "job=a");
            daemon.awaitCall().end(GrpcStatus.UNIMPLEMENTED, "unknown method");
            waiter.awaitEvents("did", 1);
            assertThat(List.of(waiter.events("result").getFirst(), queue.state("a"), queue.cancel("a")))
                    .allSatisfy(error -> assertThat(error).contains("too old for tracked jobs"));
        });
    }

    @Test
    void shouldReleaseAPrefetchedJobThatIsCancelled() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            // Only a member of a group would also return the job for having waited.
            Role worker = queue.run("perform", "ack=true");
            daemon.send(delivery(1, "first", "gate 1"));
            worker.awaitEvents("started", 1);
            daemon.send(delivery(2, "cancelled", "return 1"));
            daemon.send(delivery(3, "last", "return 1"));
            daemon.send(cancellation(2));
            awaitReported(daemon, AckRequest::getReleasedList, 2);
            assertThat(reported(daemon, AckRequest::getReleasedList)).containsExactly(2L);
            queue.proceed(worker);
            // A client may release a delivery while the first handler is between its report and its end.
            for (long last = 3; awaitIsReleased(daemon, last); ) {
                daemon.send(delivery(++last, "last", "return 1"));
            }
            worker.awaitEvents("started", 2);
            assertThat(worker.events("started")).containsExactly("first", "last");
        });
    }

    /** Waits until a delivery is acknowledged or released. */
    private static boolean awaitIsReleased(ScriptedDaemon daemon, long deliveryId) {
        awaitReported(
                daemon,
                report -> Stream.concat(report.getDeliveryIdsList().stream(), report.getReleasedList().stream())
                        .toList(),
                deliveryId);
        return reported(daemon, AckRequest::getReleasedList).contains(deliveryId);
    }

    @Test
    void shouldKeepTheLeaseOfACancelledHandlerBeyondItsTimeLimit() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            Role worker = queue.worker("limit=300 allows=1500");
            daemon.send(delivery(1, "a", "finish 4"));
            worker.awaitEvents("started", 1);
            daemon.send(cancellation(1));
            // A lease is renewed at most every 100 ms, so these outlast the limit and the second after it.
            Application.waitFor(
                    "renewals",
                    () -> reported(daemon, AckRequest::getExtendedList).size() > 26);
            queue.proceed(worker);
            assertAcknowledged(daemon, 1, "xxxx");
            assertThat(reported(daemon, AckRequest::getRejectedList)).isEmpty();
        });
    }

    @Test
    void shouldRepeatTheResultOfAJobThatComesAgain() throws InvalidProtocolBufferException {
        inEachLanguage((queue, daemon) -> {
            Role worker = queue.worker("");
            for (long deliveryId = 1; deliveryId <= 2; deliveryId++) {
                daemon.send(delivery(deliveryId, "a", "return 2"));
                assertAcknowledged(daemon, deliveryId, "xx");
            }
            assertThat(worker.events("started")).containsExactly("a");
        });
    }

    @Test
    void shouldIgnoreAnEventOfAnUnknownKind() throws InvalidProtocolBufferException {
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8("news"))
                .build();
        UnknownFieldSet unknown =
                UnknownFieldSet.newBuilder().addField(UNKNOWN_FIELD, field).build();
        inEachLanguage((queue, daemon) -> {
            Role worker = queue.worker("");
            daemon.send(MessageEvent.newBuilder().setUnknownFields(unknown).build());
            daemon.send(delivery(1, "a", "return 1"));
            assertAcknowledged(daemon, 1, "x");
            assertThat(worker.events("problem")).isEmpty();
        });
    }

    /** Returns the one call on which all jobs were added. */
    private static OpenCall awaitAdded(ScriptedDaemon daemon, List<String> ids) throws InvalidProtocolBufferException {
        OpenCall first = daemon.awaitCall();
        Set<String> added =
                new HashSet<>(WatchJobsRequest.parseFrom(first.request()).getAddList());
        while (!added.containsAll(ids)) {
            OpenCall next = daemon.awaitCall();
            assertThat(next.out()).isSameAs(first.out());
            added.addAll(WatchJobsRequest.parseFrom(next.request()).getAddList());
        }
        return first;
    }

    private static void assertAcknowledged(ScriptedDaemon daemon, long deliveryId, String result) {
        awaitReported(daemon, AckRequest::getDeliveryIdsList, deliveryId);
        assertThat(daemon.reports())
                .filteredOn(report -> report.getDeliveryIdsList().contains(deliveryId))
                .flatMap(AckRequest::getResultsList)
                .containsExactly(JobOutput.newBuilder()
                        .setDeliveryId(deliveryId)
                        .setPayload(ByteString.copyFromUtf8(result))
                        .build());
    }

    private static void awaitReported(ScriptedDaemon daemon, Function<AckRequest, List<Long>> field, long deliveryId) {
        Application.waitFor(
                "a report about delivery " + deliveryId,
                () -> reported(daemon, field).contains(deliveryId));
    }

    private static List<Long> reported(ScriptedDaemon daemon, Function<AckRequest, List<Long>> field) {
        return daemon.reports().stream().map(field).flatMap(List::stream).toList();
    }

    private static WatchJobsResponse state(String id, JobStage stage) {
        return WatchJobsResponse.newBuilder()
                .addJobs(TrackedJob.newBuilder().setId(id).setState(stage))
                .build();
    }

    private static MessageEvent delivery(long deliveryId, String name, String action) {
        return MessageEvent.newBuilder()
                .setMessage(Message.newBuilder()
                        .setMessageId(name)
                        .setTopic("tracked")
                        .setDeliveryId(deliveryId)
                        .setDeliveryCount(1)
                        .putHeaders("nexusd-keep-ms", "1000")
                        .putHeaders("nexusd-tracked-by", "digest")
                        .setPayload(ByteString.copyFromUtf8(name + " " + action)))
                .build();
    }

    private static MessageEvent cancellation(long deliveryId) {
        return MessageEvent.newBuilder()
                .setCancelledJobs(CancelledJobs.newBuilder().addDeliveryIds(deliveryId))
                .build();
    }

    private static void inEachLanguage(Scenario scenario) throws InvalidProtocolBufferException {
        for (Application application : applications) {
            try (ScriptedDaemon daemon = new ScriptedDaemon();
                    TrackedQueue queue = new TrackedQueue(application, daemon.address())) {
                scenario.run(queue, daemon);
            } catch (AssertionError e) {
                throw new AssertionError(application.language() + ": " + e.getMessage(), e);
            }
        }
    }
}
