package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * The incomplete frame header at the end of received bytes. It is kept until its rest arrives, so that the HTTP/2 decoder gets each header
 * as it was changed by the scanner. Not thread-safe.
 */
final class SplitHeader {
    /** Null if the last bytes did not end within a header. Not pooled, so it need not be released. */
    private ByteBuf kept;

    /** Puts the kept bytes before the next ones. */
    ByteBuf complete(ByteBuf next, Http2FrameScanner frames) {
        if (kept == null) {
            return next;
        }
        ByteBuf complete = Unpooled.wrappedBuffer(kept, next);
        kept = null;
        frames.repeatHeader();
        return complete;
    }

    /** Removes an incomplete header from the end of scanned bytes. */
    void cut(ByteBuf scanned, Http2FrameScanner frames) {
        int length = frames.incompleteHeaderBytes();
        if (length > 0) {
            int from = scanned.writerIndex() - length;
            kept = Unpooled.copiedBuffer(scanned.slice(from, length));
            scanned.writerIndex(from);
        }
    }
}
