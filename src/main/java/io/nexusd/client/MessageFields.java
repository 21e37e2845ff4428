package io.nexusd.client;

import java.util.Map;

/**
 * The fields of a received message.
 *
 * @param payload never changed
 * @param deliveryId 0 without acknowledgements
 * @param ttlMs the lifetime of a retained message; 0 for none
 * @param sourceSequence its unsigned number on the node of its publisher; 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record MessageFields(
        String id,
        String topic,
        byte[] payload,
        String contentType,
        long timestampMs,
        String source,
        String correlationId,

        Map<String, String> headers,
        long deliveryId,
        int deliveryCount,
        boolean retained,
        long ttlMs,
        long sourceSequence) {}
