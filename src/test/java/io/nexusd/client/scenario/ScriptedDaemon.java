package io.nexusd.client.scenario;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.nexusd.codec.RefusalCode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.Gap;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.grpc.common.GrpcStatus;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Gives answers for which a real mesh needs a fault. It confirms jobs with two copies, and refuses those on {@code lonely}, and leaves those on {@code doubt} unconfirmed. A subscription gets
 * {@link #GAP} and a message when a job is published on {@code gap}. One on {@code cut} ends its stream, and it resumes with a gap of two parts.
 * Groups miss messages on {@code full}, those on {@code plain} become no jobs, and a worker for {@code rant} gets one job.
 * The first publish below {@code lost/} breaks its stream. Further ones are refused, or on {@code lost/draining} meet a drain.
 * The test answers a publish on {@code held}. The access rules forbid {@code denied}, and {@code crowded} has no room.
 */
final class ScriptedDaemon implements AutoCloseable {
    /** Also has the word by which clients recognize a drain. */
    static final String REFUSAL = "jobs.min-copies is 2, and the only other node is draining; try again";

    static final Gap GAP = Gap.newBuilder()
            .setReason("node_lost")
            .setSourceNodeId("origin")
            .setFromMs(1_700_000_000_123L)
            .setUntilMs(1_700_000_009_456L)
            .build();

    private static final int PREFIX_BYTES = 5;

    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicBoolean hasLostPublish = new AtomicBoolean();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<AckRequest> reports = new CopyOnWriteArrayList<>();
    private final AtomicReference<Refusal> nextRefusal = new AtomicReference<>();
    private final int port = vertx.createHttpServer()
            .requestHandler(this::serve)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();

    private final BlockingQueue<OpenCall> openCalls = new LinkedBlockingQueue<>();

    /** The stream of the last subscription. */
    private volatile HttpServerResponse subscriber;

    String address() {
        return "127.0.0.1:" + port;
    }

    int port() {
        return port;
    }

    /** The errors of the rejections so far. */
    List<String> errors() {
        return errors;
    }

    /** The text of UNAVAILABLE, and its code. */
    record Refusal(String text, String code) {}

    /** Refuses the next publishing call before it begins. */
    void refuseOnce(Refusal refusal) {
        nextRefusal.set(refusal);
    }

    /** A call of {@code WatchRetained}, {@code Announce} or {@code WatchJobs}, or a held publish, which the test answers. */
    record OpenCall(ByteString request, HttpServerResponse out) {
        void write(MessageLite message) {
            ScriptedDaemon.write(out, message);
        }

        void end(GrpcStatus status, String text) {
            ScriptedDaemon.end(out, status.code, text);
        }
    }

    OpenCall awaitCall() {
        Application.waitFor("an open call", () -> !openCalls.isEmpty());
        return openCalls.remove();
    }

    /** Sends an event on the stream of the last subscription. */
    void send(MessageEvent event) {
        write(subscriber, event);
    }

    /** Breaks the stream of the last subscription. */
    void cut() {
        end(subscriber, GrpcStatus.UNAVAILABLE.code, "cut");
    }

    /** Ends the stream of the last subscription as its removal by an operator does. */
    void remove() {
        end(subscriber, GrpcStatus.OK.code, "");
    }

    /** Ends the stream of the last subscription as a draining daemon does, which keeps the stream of its reports. */
    void drain() {
        drain(subscriber);
    }

    /** The reports of workers so far. */
    List<AckRequest> reports() {
        return reports;
    }

    int refusals() {
        return refusals.get();
    }

    @Override
    public void close() {
        vertx.close().await();
    }

    private void serve(HttpServerRequest call) {
        call.response().putHeader("content-type", "application/grpc");
        Refusal refusal = call.path().contains("/Publish") ? nextRefusal.getAndSet(null) : null;
        if (refusal != null) {
            call.response().putTrailer(RefusalCode.TRAILER, refusal.code());
            end(call.response(), GrpcStatus.UNAVAILABLE.code, refusal.text());
            return;
        }
        RecordParser frames = RecordParser.newFixed(PREFIX_BYTES, call);
        boolean[] hasPrefix = {false};
        frames.endHandler(v -> {
            if (call.path().endsWith("/AcknowledgeStream")) {
                end(call.response(), 0, "");
            }
        });
        frames.handler(part -> {
            int length = hasPrefix[0] ? 0 : part.getInt(1);
            if (length == 0) {
                answer(call, hasPrefix[0] ? part.getBytes() : new byte[0]);
            }
            hasPrefix[0] = length > 0;
            frames.fixedSizeMode(hasPrefix[0] ? length : PREFIX_BYTES);
        });
    }

    private void answer(HttpServerRequest call, byte[] request) {
        HttpServerResponse out = call.response();
        try {
            switch (call.path().substring(call.path().lastIndexOf('/') + 1)) {
                case "Publish" -> answer(PublishRequest.parseFrom(request), out);
                case "PublishBatchStream" -> answer(PublishBatch.parseFrom(request), out);
                case "Subscribe" -> {
                    subscriber = out;
                    write(
                            out,
                            MessageEvent.newBuilder()
                                    .setSubscriptionInfo(
                                            SubscriptionInfo.newBuilder().setSubscriptionId("sub"))
                                    .build());
                    if (SubscribeRequest.parseFrom(request).getTopics(0).equals("rant")) {
                        write(
                                out,
                                MessageEvent.newBuilder()
                                        .setMessage(Message.newBuilder()
                                                .setMessageId("id")
                                                .setTopic("rant")
                                                .setDeliveryId(1)
                                                .setDeliveryCount(1)
                                                .setPayload(ByteString.copyFromUtf8("1 rant 0")))
                                        .build());
                    }
                }
                case "WatchRetained", "Announce", "WatchJobs" ->
                    openCalls.add(new OpenCall(ByteString.copyFrom(request), out));
                case "Acknowledge" -> {
                    reports.add(AckRequest.parseFrom(request));
                    write(out, AckResponse.getDefaultInstance());
                    end(out, 0, "");
                }
                case "AcknowledgeStream" -> {
                    AckRequest report = AckRequest.parseFrom(request);
                    reports.add(report);
                    if (report.getRejectedCount() > 0) {
                        errors.add(report.getError());
                    }
                    write(out, AckResponse.getDefaultInstance());
                }
                case "ResumeSubscribe" -> {
                    subscriber = out;
                    write(
                            out,
                            MessageEvent.newBuilder()
                                    .setSubscriptionInfo(SubscriptionInfo.newBuilder()
                                            .setSubscriptionId("sub")
                                            .setGapDetected(true)
                                            .setMissedMessageCount(-1)
                                            .addGaps(GAP)
                                            .addGaps(GAP.toBuilder()
                                                    .setReason("evicted")
                                                    .setFromMs(GAP.getFromMs() + 1)
                                                    .setUntilMs(GAP.getUntilMs() + 1)))
                                    .build());
                }
                default -> end(out, GrpcStatus.UNIMPLEMENTED.code, "not scripted");
            }
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void answer(PublishRequest request, HttpServerResponse out) {
        if (request.getTopic().equals("held")) {
            openCalls.add(new OpenCall(request.toByteString(), out));
            return;
        }
        PublishResponse response = publish(request);
        if (response.getSuccess()) {
            write(out, response);
        } else if (response.getErrorCode() == GrpcStatus.UNAVAILABLE.code) {
            out.putTrailer(RefusalCode.TRAILER, RefusalCode.POSTPONED.text());
        }
        end(out, response.getErrorCode(), response.getErrorMessage());
    }

    private void answer(PublishBatch batch, HttpServerResponse out) {
        String topic = batch.getRequestsCount() == 0 ? "" : batch.getRequests(0).getTopic();
        if (topic.startsWith("lost/") && !hasLostPublish.getAndSet(true)) {
            end(out, GrpcStatus.UNAVAILABLE.code, "cut");
        } else if (topic.equals("lost/draining")) {
            drain(out);
        } else if (topic.equals("held")) {
            openCalls.add(new OpenCall(batch.toByteString(), out));
        } else {
            PublishBatchResponse.Builder responses = PublishBatchResponse.newBuilder();
            batch.getRequestsList().forEach(one -> responses.addResponses(publish(one)));
            write(out, responses.build());
        }
    }

    private PublishResponse publish(PublishRequest request) {
        if (request.getTopic().equals("lonely") || request.getTopic().startsWith("lost/")) {
            refusals.incrementAndGet();
            return PublishResponse.newBuilder()
                    .setErrorCode(GrpcStatus.UNAVAILABLE.code)
                    .setErrorMessage(REFUSAL)
                    .build();
        }
        if (request.getTopic().equals("doubt")) {
            return PublishResponse.newBuilder()
                    .setErrorCode(GrpcStatus.UNAVAILABLE.code)
                    .setUnconfirmed(true)
                    .setErrorMessage("a node has failed")
                    .build();
        }
        if (request.getTopic().equals("denied")) {
            return PublishResponse.newBuilder()
                    .setErrorCode(GrpcStatus.PERMISSION_DENIED.code)
                    .setErrorMessage("the right to publish is missing")
                    .build();
        }
        if (request.getTopic().equals("crowded")) {
            return PublishResponse.newBuilder()
                    .setErrorCode(GrpcStatus.RESOURCE_EXHAUSTED.code)
                    .setErrorMessage("the durable subscription is full")
                    .build();
        }
        if (request.getTopic().equals("full")) {
            return request.getRequireJob()
                    ? PublishResponse.newBuilder()
                            .setErrorCode(GrpcStatus.RESOURCE_EXHAUSTED.code)
                            .setErrorMessage("the group is full")
                            .build()
                    : PublishResponse.newBuilder()
                            .setSuccess(true)
                            .addMissedGroups("mail/full")
                            .addMissedGroups("audit/#")
                            .build();
        }
        if (request.getTopic().equals("cut")) {
            cut();
        }
        if (request.getTopic().equals("gap")) {
            write(subscriber, MessageEvent.newBuilder().setGap(GAP).build());
            write(
                    subscriber,
                    MessageEvent.newBuilder()
                            .setMessage(Message.newBuilder().setMessageId("id").setTopic("gap"))
                            .build());
        }
        return PublishResponse.newBuilder()
                .setSuccess(true)
                .setMessageId("id")
                .setCopies(request.getTopic().equals("plain") ? 0 : 2)
                .build();
    }

    private static void write(HttpServerResponse out, MessageLite message) {
        out.write(Buffer.buffer()
                .appendByte((byte) 0)
                .appendInt(message.getSerializedSize())
                .appendBytes(message.toByteArray()));
    }

    private static void drain(HttpServerResponse out) {
        out.putTrailer(RefusalCode.TRAILER, RefusalCode.DRAINING.text());
        end(out, GrpcStatus.UNAVAILABLE.code, "draining");
    }

    private static void end(HttpServerResponse out, int status, String text) {
        out.putTrailer("grpc-status", String.valueOf(status))
                .putTrailer("grpc-message", text)
                .end();
    }
}
