package io.nexusd.mesh.dialer;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import java.util.Optional;

/**
 * The target of an SRV record (RFC 2782). Priority and weight are ignored, because all nodes are dialed.
 *
 * @param host a name that has address records
 */
record ServiceRecord(String host, int port) {
    /** Priority, weight and port are two bytes each. */
    private static final int FIXED_BYTES = 6;

    private static final int PRIORITY_AND_WEIGHT_BYTES = 4;

    /** Parses the data of a record. Empty if it is truncated, has no port, or states that the service is unavailable. */
    static Optional<ServiceRecord> read(ByteBuf data) {
        if (data.readableBytes() <= FIXED_BYTES) {
            return Optional.empty();
        }
        ByteBuf bytes = data.duplicate();
        bytes.skipBytes(PRIORITY_AND_WEIGHT_BYTES);
        int port = bytes.readUnsignedShort();
        String host;
        try {
            host = DefaultDnsRecordDecoder.decodeName(bytes);
        } catch (RuntimeException e) {
            return Optional.empty();
        }
        // A single dot states that the service is not available (RFC 2782).
        return port == 0 || host.equals(".") ? Optional.empty() : Optional.of(new ServiceRecord(host, port));
    }
}
