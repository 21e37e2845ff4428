package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Jobs;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.TrackedStates;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseOrder.Verb;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.Problem;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes of workers that poll for jobs, on one event loop. No call depends on the node or the connection of an earlier one. */
final class WorkerRoutes {
    static final Set<String> TAKE_PARAMETERS = Set.of("group", "filter", "max", "wait_ms", "lease_ms", "payload");
    static final Set<String> EXTEND_PARAMETERS = Set.of("lease_ms");
    static final Set<String> REJECT_PARAMETERS = Set.of("error", "delay_ms", "give_up");

    private static final int GONE = 410;
    private static final int MAX_BODY_BYTES = 64 * 1024;

    /** A result up to this size is read, so that its sender gets the answer. A larger one fails its job unread, and may lose the connection. */
    private static final int MAX_RESULT_BODY_BYTES = 4 * 1024 * 1024;

    private static final int MAX_JOBS = 1000;

    private static final long MAX_WAIT_MS = Duration.ofMinutes(5).toMillis();
    private static final long MAX_LEASE_MS = Duration.ofDays(1).toMillis();
    private static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();

    private final ApplicationCalls calls;
    private final Subscriptions subscriptions;
    private final Admission admission;
    private final JsonMessages encoder;
    private final Set<Long> waiting = new LinkedHashSet<>();
    private boolean isDraining;

    WorkerRoutes(ApplicationCalls calls, Subscriptions subscriptions, Admission admission, JsonMessages encoder) {
        this.calls = calls;
        this.subscriptions = subscriptions;
        this.admission = admission;
        this.encoder = encoder;
    }

    /** Answers the waiting polls, so that their workers go to another node. */
    void drain() {
        isDraining = true;
        List.copyOf(waiting).forEach(id -> calls.endPoll(id, true));
    }

    void take(HttpExchange exchange) {
        read(exchange, TAKE_PARAMETERS, parameters -> {
            SharedFilter group = group(parameters);
            Jobs.Poll poll = new Jobs.Poll(
                    ThreadLocalRandom.current().nextLong(),
                    exchange.caller().principal(),
                    group.interest(),
                    positive(parameters, "max", MAX_JOBS, 1),
                    positive(parameters, "lease_ms", MAX_LEASE_MS, JobStatus.DEFAULT_LEASE_MS));
            long waitMs = Parameters.number("wait_ms", parameters.text("wait_ms"), MAX_WAIT_MS);
            JsonMessages.Payload form = HttpRoutes.payload(parameters);
            subscriptions
                    .beginPoll(exchange.caller(), group)
                    .compose(admitted ->
                            await(exchange, poll, waitMs).andThen(ended -> subscriptions.endPoll(exchange.caller())))
                    .onSuccess(polled -> answer(exchange, group, polled.jobs(), form))
                    .onFailure(exchange::fail);
        });
    }

    private static SharedFilter group(Parameters parameters) {
        SharedFilter group = new SharedFilter(parameters.text("group"), parameters.text("filter"));
        if (group.filter().endsWith("/")) {
            throw invalid("filter '" + SafeText.excerpt(group.filter())
                    + "' ends with a slash; in a URL, a final '#' is written as %23");
        }
        if (group.group().isEmpty() || group.filter().isEmpty()) {
            throw invalid("group and filter are needed, as in ?group=mailers&filter=mail/%23");
        }
        return group;
    }

    private static int positive(Parameters parameters, String name, long max, int fallback) {
        String text = parameters.text(name);
        if (!text.isEmpty() && (!text.matches("[1-9]\\d{0,9}") || Long.parseLong(text) > max)) {
            throw invalid(name + " must be an integer from 1 to " + max + ", not '" + SafeText.excerpt(text) + "'");
        }
        return text.isEmpty() ? fallback : Integer.parseInt(text);
    }

    private Future<Jobs.Polled> await(HttpExchange exchange, Jobs.Poll poll, long waitMs) {
        if (exchange.isAnswered() || isDraining) {
            return Future.succeededFuture(new Jobs.Polled(List.of()));
        }
        Vertx vertx = Vertx.currentContext().owner();
        long timer = vertx.setTimer(Math.max(1, waitMs), due -> calls.endPoll(poll.id(), false));
        exchange.request().response().closeHandler(closed -> calls.endPoll(poll.id(), true));
        waiting.add(poll.id());
        return calls.poll(poll).andThen(ended -> {
            waiting.remove(poll.id());
            vertx.cancelTimer(timer);
        });
    }

    private void answer(
            HttpExchange exchange, SharedFilter group, List<Jobs.PolledJob> jobs, JsonMessages.Payload form) {
        if (exchange.isAnswered() || !mayWork(exchange, group)) {
            jobs.forEach(job -> calls.report(
                    exchange.caller(), job.token(), LeaseOrder.newBuilder().setVerb(Verb.RELEASE)));
            return;
        }
        String hint = jobs.isEmpty()
                ? exchange.hintAt(List.of(group.filter()))
                        .map(text -> ",\"hint\":" + Json.encode(text))
                        .orElse("")
                : "";
        exchange.end(
                "application/json",
                Bytes.utf8(jobs.stream()
                        .map(job -> json(job, form))
                        .collect(Collectors.joining(",", "{\"jobs\":[", "]" + hint + "}"))));
    }

    private String json(Jobs.PolledJob job, JsonMessages.Payload form) {
        String message =
                encoder.encode(new StreamEvent.Message("", job.envelope(), QueuedMessage.Kind.LIVE, 0, 0), form);
        int attempt = job.token().getAttempt();
        return "{\"lease\":\""
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(job.token().toByteArray()) + "\",\"attempt\":" + attempt
                + ",\"delivery_count\":" + attempt + "," + message.substring(1);
    }

    /** Refuses the request unless its caller has the right now, which may be long after it was admitted. */
    private boolean mayWork(HttpExchange exchange, SharedFilter group) {
        Optional<Refusal> refusal = admission
                .revocation(exchange.caller(), Requirement.SUBSCRIBE)
                .or(() -> calls.refusalOfWorker(exchange.caller(), group));
        refusal.ifPresent(exchange::refuse);
        return refusal.isEmpty();
    }

    void acknowledge(HttpExchange exchange, String lease) {
        read(
                exchange,
                Set.of(),
                none -> report(exchange, lease, LeaseOrder.newBuilder().setVerb(Verb.ACKNOWLEDGE)));
    }

    /** Acknowledges a job, with the body as its result. One that is too large fails the job. */
    void result(HttpExchange exchange, String lease) {
        Consumer<String> fail = problem -> report(
                exchange,
                lease,
                LeaseOrder.newBuilder().setVerb(Verb.GIVE_UP).setError(JobStatus.cut(problem)),
                () -> exchange.refuse(RequestBody.tooLarge("the job has failed: " + problem)));
        readOutput(
                exchange,
                MAX_RESULT_BODY_BYTES,
                size -> fail.accept(TrackedStates.resultTooLarge(size)),
                result -> TrackedStates.problemWithResult(result)
                        .ifPresentOrElse(
                                fail,
                                () -> report(
                                        exchange,
                                        lease,
                                        LeaseOrder.newBuilder()
                                                .setVerb(Verb.ACKNOWLEDGE)
                                                .setData(result))));
    }

    void progress(HttpExchange exchange, String lease) {
        Consumer<String> refuse = size -> exchange.refuse(RequestBody.tooLarge(
                "the progress has " + size + " bytes; at most " + Tracked.MAX_PROGRESS_BYTES + " are allowed"));
        readOutput(exchange, Tracked.MAX_PROGRESS_BYTES, refuse, progress -> {
            if (!TrackedStates.isValidProgress(progress)) {
                throw invalid("the content type has more than " + Tracked.MAX_CONTENT_TYPE_CHARS + " characters");
            }
            report(
                    exchange,
                    lease,
                    LeaseOrder.newBuilder().setVerb(Verb.PROGRESS).setData(progress));
        });
    }

    private static void readOutput(
            HttpExchange exchange, int maxBytes, Consumer<String> onTooLarge, Consumer<JobData> handler) {
        Parameters.of(exchange.request().query(), Set.of());
        String contentType = exchange.header("content-type");
        RequestBody.read(exchange, maxBytes, onTooLarge, body -> {
            try {
                handler.accept(JobData.newBuilder()
                        .setPayload(ByteString.copyFrom(body.getBytes()))
                        .setContentType(contentType)
                        .build());
            } catch (GrpcStatusException e) {
                exchange.refuse(e);
            }
        });
    }

    void extend(HttpExchange exchange, String lease) {
        read(
                exchange,
                EXTEND_PARAMETERS,
                parameters -> report(
                        exchange,
                        lease,
                        LeaseOrder.newBuilder()
                                .setVerb(Verb.EXTEND)
                                .setTimeMs(positive(parameters, "lease_ms", MAX_LEASE_MS, 0))));
    }

    void reject(HttpExchange exchange, String lease) {
        read(
                exchange,
                REJECT_PARAMETERS,
                parameters -> report(
                        exchange,
                        lease,
                        LeaseOrder.newBuilder()
                                .setVerb(parameters.flag("give_up") ? Verb.GIVE_UP : Verb.REJECT)
                                .setTimeMs(Parameters.number("delay_ms", parameters.text("delay_ms"), MAX_DELAY_MS))
                                .setError(JobStatus.cut(parameters.text("error")))));
    }

    private static void succeed(HttpExchange exchange) {
        exchange.json(new JsonObject().put("success", true));
    }

    private void report(HttpExchange exchange, String lease, LeaseOrder.Builder order) {
        report(exchange, lease, order, () -> succeed(exchange));
    }

    private void report(HttpExchange exchange, String lease, LeaseOrder.Builder order, Runnable onApplied) {
        LeaseToken token = token(lease)
                .orElseThrow(() -> invalid(
                        "'" + SafeText.excerpt(lease) + "' is not a lease; pass the field lease of a job unchanged"));
        if (mayWork(exchange, SharedFilter.of(token.getGroup()).orElseThrow())) {
            exchange.respond(calls.report(exchange.caller(), token, order), verdict -> {
                switch (verdict) {
                    case LEASE_APPLIED -> onApplied.run();
                    case LEASE_CANCELLED ->
                        exchange.refuse(new Problem(
                                GONE,
                                GrpcStatus.CANCELLED,
                                "the job is cancelled; stop working on it, and reject its lease"));
                    case LEASE_OVER ->
                        exchange.refuse(
                                new Problem(
                                        GONE,
                                        GrpcStatus.FAILED_PRECONDITION,
                                        "the lease is over, or belongs to another principal; stop working on its job, and extend leases before they end"));
                    default ->
                        exchange.refuse(Problem.of(
                                GrpcStatus.UNAVAILABLE, "the node that has the job did not answer; repeat the call"));
                }
            });
        }
    }

    private static Optional<LeaseToken> token(String lease) {
        try {
            return Optional.of(LeaseToken.parseFrom(Base64.getUrlDecoder().decode(lease)))
                    .filter(token -> SharedFilter.of(token.getGroup()).isPresent()
                            && !token.getOwner().isEmpty()
                            && token.getOwner().length() <= NodeId.MAX_LENGTH);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Reads the parameters in the URL and in the body, which is a form or a JSON object. */
    private static void read(HttpExchange exchange, Set<String> known, Consumer<Parameters> handler) {
        Consumer<String> refuse = size -> exchange.refuse(RequestBody.tooLarge(
                "the parameters have " + size + " bytes; at most " + MAX_BODY_BYTES + " are allowed"));
        RequestBody.read(exchange, MAX_BODY_BYTES, refuse, body -> {
            try {
                String query = Stream.of(Objects.toString(exchange.request().query(), ""), asQuery(body))
                        .flatMap(part -> Stream.of(part.split("&")))
                        .filter(pair -> !pair.isEmpty())
                        // In a filter, a plus sign is the wildcard.
                        .map(pair -> pair.startsWith("filter=") ? pair : pair.replace("+", "%20"))
                        .collect(Collectors.joining("&"));
                handler.accept(Parameters.of(query.isEmpty() ? null : query, known));
            } catch (GrpcStatusException e) {
                exchange.refuse(e);
            }
        });
    }

    private static String asQuery(Buffer body) {
        String text = body.toString(StandardCharsets.ISO_8859_1).strip();
        try {
            return text.startsWith("{")
                    ? new JsonObject(body)
                            .stream()
                                    .filter(field -> field.getValue() != null)
                                    .map(field -> encoded(field.getKey()) + "=" + encoded(field.getValue()))
                                    .collect(Collectors.joining("&"))
                    : text;
        } catch (DecodeException e) {
            throw invalid("the body is not valid JSON; send the parameters as one object, as a form, or in the URL");
        }
    }

    private static String encoded(Object value) {
        return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }
}
