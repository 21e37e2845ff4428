package io.nexusd.transport.http2;

/** The progress of the HTTP/1 requests on one connection. Runs on the event loop of the connection. */
final class Http1Requests {
    private long count;
    /** Whether a request is incomplete. */
    private boolean isOpen;
    /** Whether a request has no response yet. */
    private boolean isResponseDue;
    /** Whether the response to a request is a stream, or the connection a WebSocket. */
    private boolean isStreaming;

    private boolean inHead;
    /** The size of the incomplete head of a request. */
    private long headBytes;

    /** Bytes of the client have arrived. The first ones after a complete request begin the next one. */
    void onBytes(int bytes) {
        if (!isOpen) {
            isOpen = true;
            inHead = true;
            count++;
        }
        headBytes += inHead ? bytes : 0;
    }

    /** The head of a request is complete. */
    void onHead() {
        isResponseDue = true;
        inHead = false;
        headBytes = 0;
    }

    /** A request is complete; it may have a response already. */
    void onEnd() {
        isOpen = false;
    }

    /** A part of a response is written. */
    void onResponse() {
        isResponseDue = false;
    }

    /** A frame of a WebSocket is complete. It counts as a request without a response. */
    void onWebSocketFrame() {
        inHead = false;
        headBytes = 0;
        isOpen = false;
    }

    boolean isStreaming() {
        return isStreaming;
    }

    void setStreaming(boolean streaming) {
        isStreaming = streaming;
    }

    /** The number of requests, including an incomplete one. */
    long count() {
        return count;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Whether a request is incomplete, has no response yet, or has a response that continues. */
    boolean isBusy() {
        return isOpen || isResponseDue || isStreaming;
    }

    long headBytes() {
        return headBytes;
    }
}
