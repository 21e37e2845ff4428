package io.nexusd.frontend.grpc;

import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The responses to the requests of a burst, as arrays by request. Only a response with {@link ResponseRemarks} has an object of its own. The
 * index of a message counts the accepted requests only, as the router does. Not thread-safe.
 */
final class PublishResponses {
    private static final int SUCCESS_BYTES = 2;

    private final boolean batches;

    /** For each frame, the number of requests up to its end. */
    private final List<Integer> frameEnds = new ArrayList<>();

    /** ASCII; null for a refused request. */
    private String[] ids = new String[1];

    private int[] receivers = new int[1];
    private ResponseRemarks[] remarks = new ResponseRemarks[1];
    private int[] requestByMessage = new int[1];
    private int requests;
    private int messages;

    /** Creates the responses to single requests, each in a frame, or to batches. */
    PublishResponses(boolean batches) {
        this.batches = batches;
    }

    /** Makes room for further requests. */
    void expect(int further) {
        if (requests + further > ids.length) {
            int capacity = Math.max(requests + further, 2 * ids.length);
            ids = Arrays.copyOf(ids, capacity);
            receivers = Arrays.copyOf(receivers, capacity);
            remarks = Arrays.copyOf(remarks, capacity);
            requestByMessage = Arrays.copyOf(requestByMessage, capacity);
        }
    }

    void addAccepted(String messageId) {
        expect(1);
        requestByMessage[messages++] = requests;
        ids[requests++] = messageId;
    }

    void addRefused(int code, String reason) {
        expect(1);
        remarks[requests] = new ResponseRemarks();
        remarks[requests++].refuse(code, reason);
    }

    /** Ends a frame whose requests have been added. */
    void endFrame() {
        frameEnds.add(requests);
    }

    /** The number of requests. */
    int size() {
        return requests;
    }

    /** Returns the remarks of a message, which are created by the first call. */
    ResponseRemarks remarks(int message) {
        int request = requestByMessage[message];
        if (remarks[request] == null) {
            remarks[request] = new ResponseRemarks();
        }
        return remarks[request];
    }

    /** Refuses a message that was accepted at first. */
    void refuse(int message, int code, String reason) {
        ids[requestByMessage[message]] = null;
        remarks(message).refuse(code, reason);
    }

    /** Gives the response the id of an earlier message, unless it is a refusal. */
    void repeat(int message, String earlierId, boolean isDuplicate) {
        if (!remarks(message).isRefused()) {
            ids[requestByMessage[message]] = earlierId.isEmpty() ? null : earlierId;
            remarks(message).setDuplicate(isDuplicate);
        }
    }

    /** Sets the numbers of receivers of consecutive messages. */
    void setReceivers(int firstMessage, List<Integer> counts) {
        for (int i = 0; i < counts.size(); i++) {
            receivers[requestByMessage[firstMessage + i]] = counts.get(i);
        }
    }

    /** Encodes the responses, one frame for each frame of requests. */
    Buffer frames() {
        int size = frameEnds.size() * GrpcFrames.PREFIX_BYTES;
        for (int i = 0; i < requests; i++) {
            size += batches ? ProtoFieldWriter.delimitedBytes(bytes(i)) : bytes(i);
        }
        byte[] frames = new byte[size];
        int at = 0;
        int first = 0;
        for (int end : frameEnds) {
            int prefixAt = at;
            at += GrpcFrames.PREFIX_BYTES;
            for (int i = first; i < end; i++) {
                at = write(i, frames, at);
            }
            GrpcFrames.writePrefix(frames, prefixAt, at - prefixAt - GrpcFrames.PREFIX_BYTES);
            first = end;
        }
        return GrpcFrames.wrap(frames);
    }

    private int bytes(int request) {
        return (ids[request] == null ? 0 : SUCCESS_BYTES + ProtoFieldWriter.delimitedBytes(ids[request].length()))
                + ResponseRemarks.numberBytes(reached(request))
                + (remarks[request] == null ? 0 : remarks[request].size());
    }

    private int write(int request, byte[] target, int offset) {
        int at = offset;
        if (batches) {
            at = ProtoFieldWriter.delimiter(target, at, PublishBatchResponse.RESPONSES_FIELD_NUMBER, bytes(request));
        }
        if (ids[request] != null) {
            at = ProtoFieldWriter.number(target, at, PublishResponse.SUCCESS_FIELD_NUMBER, 1);
            at = ProtoFieldWriter.ascii(target, at, PublishResponse.MESSAGE_ID_FIELD_NUMBER, ids[request]);
        }
        at = ResponseRemarks.number(target, at, PublishResponse.SUBSCRIBER_COUNT_FIELD_NUMBER, reached(request));
        return remarks[request] == null ? at : remarks[request].writeTo(target, at);
    }

    /** The number of receivers that get the message at once. */
    private int reached(int request) {
        return receivers[request] - (remarks[request] == null ? 0 : remarks[request].waiting());
    }
}
