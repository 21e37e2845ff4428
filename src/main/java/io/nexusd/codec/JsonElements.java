package io.nexusd.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;

/** As {@link ElementCount}, for JSON: an empty object takes three bytes, but many times as much memory once it is parsed. */
public final class JsonElements {
    private static final JsonFactory JSON = new JsonFactory();

    private JsonElements() {}

    /** Whether a text has more than {@link ElementCount#MAX_IN_REQUEST} values before its end or its first fault. */
    public static boolean areTooMany(String text) {
        if (text.length() <= ElementCount.MAX_IN_REQUEST) {
            return false;
        }
        try (JsonParser parser = JSON.createParser(text)) {
            return areTooMany(parser);
        } catch (IOException e) {
            // The caller's parser stops at the same fault, and reports it.
            return false;
        }
    }

    /** Returns the body of a request, unless it has too many values. */
    public static Buffer checked(Buffer body) {
        if (body.length() <= ElementCount.MAX_IN_REQUEST) {
            return body;
        }
        try (JsonParser parser = JSON.createParser(body.getBytes())) {
            if (areTooMany(parser)) {
                throw new GrpcStatusException(
                        GrpcStatus.INVALID_ARGUMENT,
                        "the JSON of this request has more than " + ElementCount.MAX_IN_REQUEST
                                + " values, the maximum; divide it into several requests");
            }
            return body;
        } catch (IOException e) {
            // The caller's parser stops at the same fault, and reports it.
            return body;
        }
    }

    private static boolean areTooMany(JsonParser parser) throws IOException {
        int values = 0;
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if ((token.isScalarValue() || token.isStructStart()) && ++values > ElementCount.MAX_IN_REQUEST) {
                return true;
            }
        }
        return false;
    }
}
