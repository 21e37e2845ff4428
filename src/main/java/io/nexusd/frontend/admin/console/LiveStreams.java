package io.nexusd.frontend.admin.console;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.views.LiveSample;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The event streams with the state of this node. One sample a second serves all of them, and none is taken while no stream is open. A stream
 * whose client does not read misses samples.
 */
final class LiveStreams {
    static final int MAX_STREAMS = 16;
    private static final long SAMPLE_MS = 1_000;
    static final long HISTORY_MS = 300_000;

    /** The parts of a sample that a client can leave out. */
    private enum Part {
        PEERS,
        TOPICS,
        CLIENTS
    }

    private static final class Viewer {
        private final Caller caller;
        private final EventStream stream;
        private final Set<Part> parts;
        private long missed;

        Viewer(Caller caller, EventStream stream, Set<Part> parts) {
            this.caller = caller;
            this.stream = stream;
            this.parts = parts;
        }
    }

    /** What determines the content of a sample for a viewer. Callers with the same name and roles have the same rights. */
    private record Content(Set<Part> parts, String principal, Set<String> roles, boolean isAnonymous, long missed) {
        static Content of(Viewer viewer) {
            Caller caller = viewer.caller;
            return new Content(viewer.parts, caller.principal(), caller.roles(), caller.isAnonymous(), viewer.missed);
        }
    }

    private final Vertx vertx;
    private final LiveSampler sampler;
    private final Supplier<Access> access;
    private final List<Viewer> viewers = new ArrayList<>();
    /** Totals of the last samples, for viewers that come later. */
    private final Deque<JsonObject> history = new ArrayDeque<>();

    /** Null before the first one. */
    private LiveSample last;

    private boolean sampling;

    LiveStreams(Vertx vertx, LiveSampler sampler, Supplier<Access> access) {
        this.vertx = vertx;
        this.sampler = sampler;
        this.access = access;
    }

    /** Begins a stream. */
    void open(ApiRequest request, EventStream stream) {
        Set<Part> parts = parts(request);
        if (viewers.size() >= MAX_STREAMS) {
            throw new ApiException(
                    503, MAX_STREAMS + " streams of /live are open, the maximum; close a console, or try again later");
        }
        Viewer viewer = new Viewer(request.caller(), stream, parts);
        viewers.add(viewer);
        stream.onClosed(() -> viewers.remove(viewer));
        forgetOld();
        stream.send("history", new JsonObject().put("samples", new JsonArray(List.copyOf(history))));
        if (!sampling) {
            sampling = true;
            sample();
        } else if (last != null) {
            show(last, List.of(viewer));
        }
    }

    private static Set<Part> parts(ApiRequest request) {
        String text = request.text("parts", "peers,topics,clients");
        Set<Part> parts = EnumSet.noneOf(Part.class);
        for (String name : text.split(",")) {
            switch (name) {
                case "peers" -> parts.add(Part.PEERS);
                case "topics" -> parts.add(Part.TOPICS);
                case "clients" -> parts.add(Part.CLIENTS);
                case "" -> {
                    // Only what every sample has.
                }
                default ->
                    throw GrpcStatusException.invalid(
                            "parts has '" + SafeText.of(name) + "'; it must be a list of peers, topics and clients");
            }
        }
        return parts;
    }

    private void sample() {
        if (viewers.isEmpty()) {
            sampling = false;
            return;
        }
        sampler.take()
                .onSuccess(sample -> {
                    last = sample;
                    history.add(ProtoJson.write(LiveSampler.totals(sample)));
                    forgetOld();
                    show(sample, List.copyOf(viewers));
                })
                // A failure means that a component is starting or stopping. The next sample shows what has become of
                // it.
                .onComplete(taken -> vertx.setTimer(SAMPLE_MS, timer -> sample()));
    }

    private void show(LiveSample sample, List<Viewer> to) {
        Map<Content, String> rendered = new HashMap<>();
        for (Viewer viewer : to) {
            if (!viewer.stream.isWritable()) {
                viewer.missed++;
                continue;
            }
            viewer.stream.send("sample", rendered.computeIfAbsent(Content.of(viewer), same -> render(sample, viewer)));
            viewer.missed = 0;
        }
    }

    private String render(LiveSample sample, Viewer viewer) {
        VisibleTopics visible = VisibleTopics.to(viewer.caller, access.get());
        LiveSample.Builder shown =
                sample.toBuilder().setMissed(viewer.missed).clearTraffic().clearClients();
        if (!viewer.parts.contains(Part.PEERS)) {
            shown.clearPeers();
        }
        if (viewer.parts.contains(Part.TOPICS)) {
            shown.setTraffic(visible.of(sample.getTraffic())).setLedger(visible.of(sample.getLedger()));
        }
        if (viewer.parts.contains(Part.CLIENTS)) {
            List<Client> clients = visible.ofClients(sample.getClients().getClientsList());
            shown.getClientsBuilder().setTotal(clients.size()).addAllClients(clients);
        }
        return JsonRenderer.render("Sample", shown.build()).encode();
    }

    private void forgetOld() {
        long fromMs = MonotonicClock.nowMs() - HISTORY_MS;
        while (!history.isEmpty() && history.peek().getLong("mono_ms") < fromMs) {
            history.poll();
        }
    }
}
