package io.nexusd.frontend.admin;

import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.NodeHealth;
import io.nexusd.model.NodeSummary;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.NodeFigures;
import io.nexusd.telemetry.Meters;

/** The health of the mesh as a message of the AdminService. */
final class HealthMessages {
    private HealthMessages() {}

    static GetMeshHealthResponse of(MeshHealth health) {
        GetMeshHealthResponse.Builder response = GetMeshHealthResponse.newBuilder();
        for (NodeHealth one : health.nodes()) {
            var node = response.addNodesBuilder()
                    .setInstanceUuid(one.node().id().value())
                    .setName(one.node().name())
                    .setEndpoint(one.node().mesh().toString())
                    .setVersion(one.node().version())
                    .setStartedAtMs(one.node().startedAtMs())
                    .setState(Meters.text(one.state()))
                    .setLevel(Meters.text(one.level()))
                    .addAllFindings(one.findings())
                    .setInbound(one.inbound());
            one.summary().ifPresent(summary -> node.setFigures(figures(summary)));
        }
        return response.build();
    }

    private static NodeFigures figures(NodeSummary summary) {
        return NodeFigures.newBuilder()
                .setDropped(summary.losses().dropped())
                .setGaps(summary.losses().gaps())
                .setDroppedSinceStart(summary.losses().droppedSinceStart())
                .setBacklog(summary.backlog().total())
                .setSubscriptions(summary.subscribers().total())
                .setSlowSubscriptions(summary.subscribers().slow())
                .setCpuPercent(summary.usage().cpuPercent())
                .setHeapUsedBytes(summary.usage().heapUsedBytes())
                .setHeapMaxBytes(summary.usage().heapMaxBytes())
                .setResidentBytes(summary.usage().residentBytes())
                .setAppConnections(summary.usage().appConnections())
                .setMeshConnections(summary.usage().meshConnections())
                .build();
    }
}
