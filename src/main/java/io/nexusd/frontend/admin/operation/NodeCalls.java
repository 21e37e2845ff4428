package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.VIEW;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.LogControl;
import io.nexusd.bus.Retirement;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledgers;
import io.nexusd.frontend.admin.inspect.MeterSamples;
import io.nexusd.frontend.admin.inspect.MeterSums;
import io.nexusd.frontend.admin.inspect.ProcessMemory;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.Settings.Level;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetConfigRequest;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetMemoryRequest;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.admin.GetMeshMemoryRequest;
import io.nexusd.proto.admin.GetMeshMemoryResponse;
import io.nexusd.proto.admin.GetRejectedConfigsRequest;
import io.nexusd.proto.admin.GetRejectedConfigsResponse;
import io.nexusd.proto.admin.GetStatsRequest;
import io.nexusd.proto.admin.GetStatsResponse;
import io.nexusd.proto.admin.LogLevelRequest;
import io.nexusd.proto.admin.LogLevelResponse;
import io.nexusd.proto.admin.NodeMemory;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.proto.admin.SleepRequest;
import io.nexusd.proto.admin.SleepResponse;
import io.nexusd.proto.views.ConfigView;
import io.nexusd.proto.views.Ledger;
import io.nexusd.proto.views.NodeView;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The operations on this node and its process. */
record NodeCalls(Inspector inspector, Bus bus, Audit audit) {
    private static final long MAX_SLEEP_MS = 600_000;
    private static final int MAX_SHOWN_LEVEL = 20;
    private static final int MAX_PROBLEMS = 5;

    void declare(Operations all) {
        all.add("GetInfo", INSPECT, GetInfoRequest.getDefaultInstance(), (call, request) -> info());
        all.add("GetStats", INSPECT, GetStatsRequest.getDefaultInstance(), (call, request) -> stats(call.visible()));
        all.add("GetMemory", INSPECT, GetMemoryRequest.getDefaultInstance(), (call, request) -> memory());
        all.addMeshWide(
                        "GetMeshMemory",
                        GetMeshMemoryRequest.getDefaultInstance(),
                        GetMeshMemoryResponse.getDefaultInstance(),
                        request -> namedMemory())
                .at("/memory");
        all.add("GetConfig", INSPECT, GetConfigRequest.getDefaultInstance(), (call, request) -> config())
                .alias("/api/v1/config", "Config", query -> GetConfigRequest.newBuilder());
        all.addMeshWide(
                        "GetRejectedConfigs",
                        GetRejectedConfigsRequest.getDefaultInstance(),
                        GetRejectedConfigsResponse.getDefaultInstance(),
                        request -> rejectedConfig())
                .at("/config/rejected");
        all.add("LogLevel", ADMINISTER, LogLevelRequest.getDefaultInstance(), this::logLevel);
        all.add("Sleep", ADMINISTER, SleepRequest.getDefaultInstance(), this::sleep);
        all.add("Retire", ADMINISTER, RetireRequest.getDefaultInstance(), this::retire);
        all.page("/api/v1/caller", Requirement.NONE, "Caller", CallerQuery::answer);
        all.page("/api/v1/node", INSPECT, "OwnNode", (call, request) -> node());
        all.page("/api/v1/ledger", INSPECT, "FullLedger", (call, request) -> ledger(call.visible()));
        all.page("/varz", VIEW, "Varz", (call, request) -> inspector.status().map(this::variables));
        all.page("/configz", VIEW, "Configz", (call, request) -> config().map(NodeCalls::byKey));
    }

    private Future<GetInfoResponse> info() {
        Future<GetInfoResponse> status = inspector.status();
        Future<NodeView> held = bus.request(Inspection.HOLDINGS);
        Future<GetConfigResponse> config = config();
        return Future.all(status, held, config)
                .map(all -> status.result().toBuilder()
                        .mergeFrom(held.result().getInfo())
                        .setConfigFile(config.result().getFile())
                        .setConfigDigest(config.result().getDigest())
                        .build());
    }

    private Future<GetStatsResponse> stats(VisibleTopics visible) {
        return inspector
                .vertx()
                .executeBlocking(() -> MeterSamples.readAll(inspector.meters().registry()))
                .map(all -> GetStatsResponse.newBuilder()
                        .addAllSamples(visible.ofMeters(all))
                        .build());
    }

    private Future<GetMemoryResponse> memory() {
        Future<NodeView> held = bus.request(Inspection.HOLDINGS);
        Future<List<Client>> clients = inspector.clients(VisibleTopics.ALL);
        Future<Inspection.Queues> queues = bus.request(Inspection.QUEUES);
        Future<GetMemoryResponse> process = inspector.vertx().executeBlocking(ProcessMemory::read);
        return Future.all(held, clients, queues, process)
                .map(all -> inspector
                        .budget()
                        .mergeFrom(process.result())
                        .mergeFrom(held.result().getMemory())
                        .setSubscriberQueueCount(clients.result().stream()
                                .mapToLong(Client::getQueueDepth)
                                .sum())
                        .setLinkQueueCount(MeterSums.sum(queues.result().messagesByMember()))
                        .build());
    }

    private Future<GetMeshMemoryResponse> namedMemory() {
        return node().map(node -> GetMeshMemoryResponse.newBuilder()
                .addNodes(NodeMemory.newBuilder()
                        .setName(node.getInfo().getName())
                        .setMemory(node.getMemory()))
                .build());
    }

    private Future<NodeView> node() {
        return info().compose(info -> memory().map(memory ->
                NodeView.newBuilder().setInfo(info).setMemory(memory).build()));
    }

    private Future<Ledger> ledger(VisibleTopics visible) {
        return Future.succeededFuture(visible.of(Ledgers.read(inspector.meters(), 0)));
    }

    /** Asks neither the router nor the sessions, so that it answers while they are blocked. */
    private NodeView variables(GetInfoResponse status) {
        Runtime runtime = Runtime.getRuntime();
        return NodeView.newBuilder()
                .setInfo(status)
                .setMemory(GetMemoryResponse.newBuilder()
                        .setHeapUsed(runtime.totalMemory() - runtime.freeMemory())
                        .setHeapMax(runtime.maxMemory()))
                .setLedger(Ledgers.read(inspector.meters(), Long.MAX_VALUE))
                .build();
    }

    private Future<GetConfigResponse> config() {
        return bus.request(Configuration.EFFECTIVE);
    }

    private Future<GetRejectedConfigsResponse> rejectedConfig() {
        return inspector
                .status()
                .compose(self -> config().map(config -> {
                    GetRejectedConfigsResponse.Builder part = GetRejectedConfigsResponse.newBuilder();
                    if (!config.getLastReloadSuccessful()) {
                        part.addNodesBuilder()
                                .setName(self.getName())
                                .setAtMs(config.getLastReloadMs())
                                .addAllProblems(config.getLastReloadProblemsList().stream()
                                        .limit(MAX_PROBLEMS)
                                        .toList());
                    }
                    return part.build();
                }));
    }

    private static ConfigView byKey(GetConfigResponse config) {
        ConfigView.Builder view = ConfigView.newBuilder().setConfig(config);
        config.getEntriesList().forEach(entry -> view.putKeys(entry.getKey(), entry));
        return view.build();
    }

    private Future<LogLevelResponse> logLevel(Call call, LogLevelRequest request) {
        String name = request.getLevel();
        Optional<Level> level = Arrays.stream(Level.values())
                .filter(one -> one.name().equals(name.toUpperCase(Locale.ROOT)))
                .findFirst();
        if (!name.isEmpty() && level.isEmpty()) {
            String shown = name.length() > MAX_SHOWN_LEVEL ? name.substring(0, MAX_SHOWN_LEVEL) + "..." : name;
            throw GrpcStatusException.invalid("level is '" + shown + "'; it must be one of "
                    + Arrays.stream(Level.values()).map(Enum::name).collect(Collectors.joining(", ")));
        }
        return bus.request(LogControl.LEVEL, new LogControl.ChangeLevel(level));
    }

    /** Replies after a while, for tests of time limits. Nothing else waits for it. */
    private Future<SleepResponse> sleep(Call call, SleepRequest request) {
        long durationMs = request.getDurationMs();
        if (durationMs < 0 || durationMs > MAX_SLEEP_MS) {
            throw GrpcStatusException.invalid("duration_ms is " + durationMs + "; it must be 0 to " + MAX_SLEEP_MS);
        }
        long startedNs = System.nanoTime();
        return inspector
                .vertx()
                .timer(Math.max(1, durationMs), TimeUnit.MILLISECONDS)
                .map(slept -> SleepResponse.newBuilder()
                        .setSleptMs((System.nanoTime() - startedNs) / 1_000_000)
                        .build());
    }

    private Future<RetireResponse> retire(Call call, RetireRequest request) {
        return bus.request(Retirement.RETIRE, request).compose(progress -> {
            if (progress.refusal().isPresent()) {
                return Future.failedFuture(new GrpcStatusException(
                        GrpcStatus.FAILED_PRECONDITION, progress.refusal().get()));
            }
            audit.retired(call.caller());
            return Future.succeededFuture(progress.left());
        });
    }
}
