package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.StateStream;
import io.nexusd.frontend.TrackedJobCalls;
import io.nexusd.proto.sidecar.JobOutput;
import io.nexusd.proto.sidecar.JobStage;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.ServerSentEvents;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The routes that read, watch and cancel a tracked job. */
final class JobRoutes {
    static final Set<String> GET_PARAMETERS = Set.of("wait_ms", "payload");
    static final Set<String> CANCEL_PARAMETERS = Set.of("payload");

    private static final long MAX_WAIT_MS = Duration.ofMinutes(5).toMillis();

    private final TrackedJobCalls jobs;
    private final Admission admission;
    private final JsonMessages encoder;

    JobRoutes(TrackedJobCalls jobs, Admission admission, JsonMessages encoder) {
        this.jobs = jobs;
        this.admission = admission;
        this.encoder = encoder;
    }

    void get(HttpExchange exchange, String id) {
        Parameters parameters =
                Parameters.of(HttpRoutes.withoutAdditions(exchange.request().query()), GET_PARAMETERS);
        JsonMessages.Payload form = HttpRoutes.payload(parameters);
        long waitMs = Parameters.number("wait_ms", parameters.text("wait_ms"), MAX_WAIT_MS);
        exchange.respond(jobs.get(exchange.caller(), id), job -> {
            try {
                if (exchange.acceptsEvents()) {
                    stream(exchange, id, form);
                } else if (waitMs > 0 && job.getStateValue() < JobStage.JOB_FAILED_VALUE) {
                    new Wait(exchange, job, form).begin(waitMs);
                } else {
                    send(exchange, job, form);
                }
            } catch (GrpcStatusException e) {
                exchange.refuse(e);
            }
        });
    }

    void cancel(HttpExchange exchange, String id) {
        JsonMessages.Payload form =
                HttpRoutes.payload(Parameters.of(exchange.request().query(), CANCEL_PARAMETERS));
        exchange.respond(jobs.cancel(exchange.caller(), id), job -> send(exchange, job, form));
    }

    private void stream(HttpExchange exchange, String id, JsonMessages.Payload form) {
        jobs.watch(
                        exchange.caller(),
                        new StateEvents(exchange, admission, Requirement.IDENTITY, encoder),
                        states -> ServerSentEvents.append(
                                "", "", json(states.getLast(), form).encode(), Buffer.buffer()))
                .change(List.of(id), List.of(), true);
    }

    /** A request that waits for the end of a job, and then gets its last state. */
    private final class Wait implements StateStream {
        private final HttpExchange exchange;
        private final JsonMessages.Payload form;
        private final Vertx vertx = Vertx.currentContext().owner();
        private TrackedJob last;
        private long timer = -1;

        Wait(HttpExchange exchange, TrackedJob present, JsonMessages.Payload form) {
            this.exchange = exchange;
            this.form = form;
            last = present;
        }

        void begin(long waitMs) {
            TrackedJobCalls.Watch watch = jobs.watch(exchange.caller(), this, states -> {
                last = states.getLast();
                return Buffer.buffer();
            });
            timer = vertx.setTimer(waitMs, due -> watch.end(Optional.empty()));
            watch.change(List.of(last.getId()), List.of(), true);
        }

        @Override
        public Future<Void> write(Buffer bytes) {
            return Future.succeededFuture();
        }

        @Override
        public void end(Optional<GrpcStatusException> failure) {
            vertx.cancelTimer(timer);
            // The credential may have been revoked during the wait.
            Optional<Refusal> refusal = admission.revocation(exchange.caller(), Requirement.IDENTITY);
            if (refusal.isPresent()) {
                exchange.refuse(refusal.get());
            } else if (failure.isPresent() || last.getState() == JobStage.JOB_NOT_FOUND) {
                exchange.refuse(failure.orElseGet(() -> TrackedJobCalls.notFound(last.getId())));
            } else {
                send(exchange, last, form);
            }
        }

        @Override
        public void onClosed(Runnable handler) {
            exchange.request().response().closeHandler(closed -> {
                vertx.cancelTimer(timer);
                handler.run();
            });
        }
    }

    private static void send(HttpExchange exchange, TrackedJob job, JsonMessages.Payload form) {
        if (!exchange.isAnswered()) {
            exchange.put("cache-control", "no-store").json(json(job, form));
        }
    }

    private static JsonObject json(TrackedJob job, JsonMessages.Payload form) {
        JsonObject json = new JsonObject()
                .put("id", job.getId())
                .put("state", job.getState().name().substring("JOB_".length()).toLowerCase(Locale.ROOT))
                .put("topic", job.getTopic())
                .put("group", job.getGroup())
                .put("attempts", job.getAttempts())
                .put("error", job.getError())
                .put("stopping", job.getStopping())
                .put("published_ms", job.getPublishedMs())
                .put("due_ms", job.getDueMs())
                .put("started_ms", job.getStartedMs())
                .put("ended_ms", job.getEndedMs())
                .put("kept_until_ms", job.getKeptUntilMs());
        if (job.hasProgress()) {
            json.put("progress", json(job.getProgress(), form));
        }
        if (job.hasResult()) {
            json.put("result", json(job.getResult(), form));
        }
        return json;
    }

    private static JsonObject json(JobOutput output, JsonMessages.Payload form) {
        JsonObject json = JsonObject.of("content_type", output.getContentType());
        return form == JsonMessages.Payload.AUTO && output.getPayload().isValidUtf8()
                ? json.put("payload", output.getPayload().toStringUtf8())
                : json.put(
                        "payload_base64",
                        Base64.getEncoder().encodeToString(output.getPayload().toByteArray()));
    }
}
