package io.nexusd.model;

/**
 * The periodic message of a node, sent as a beacon and over links.
 *
 * @param mesh endpoint of its MeshService
 * @param appPort port of its SidecarService, 0 when unknown
 * @param topicHash {@link Crc64} over its interest; compared with earlier values of the same node only
 * @param retainedHash hash over its retained messages
 * @param timestampMs its wall clock, milliseconds since the epoch
 * @param protocolVersion the version of the protocol between nodes that it speaks
 * @param leaving whether the node is draining and gets no more messages
 */
public record Heartbeat(
        NodeId id,
        String clusterId,
        Endpoint mesh,
        int appPort,
        long topicHash,
        long retainedHash,
        long timestampMs,
        int protocolVersion,
        boolean leaving) {}
