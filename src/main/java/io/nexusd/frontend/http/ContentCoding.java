package io.nexusd.frontend.http;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/** The compression of a request body. */
enum ContentCoding {
    IDENTITY,
    GZIP,
    DEFLATE;

    static final String ACCEPTED = "gzip, deflate";

    /** Returns the coding that a {@code Content-Encoding} header names; empty for an unknown one, or several. */
    static Optional<ContentCoding> of(String header) {
        return switch (header.strip().toLowerCase(Locale.ROOT)) {
            // Some clients state their character set here.
            case "", "identity", "utf-8", "utf8" -> Optional.of(IDENTITY);
            case "gzip", "x-gzip" -> Optional.of(GZIP);
            case "deflate" -> Optional.of(DEFLATE);
            default -> Optional.empty();
        };
    }

    /** The largest body for a payload within the limit. Compression makes random bytes a little longer. */
    long maxEncodedBytes(int maxBytes) {
        return this == IDENTITY ? maxBytes : maxBytes + maxBytes / 1000 + 512L;
    }

    /** Returns the payload, of which at most one byte more than the limit is inflated. */
    Buffer decode(Buffer body, int maxBytes) throws IOException {
        if (this == IDENTITY || body.length() == 0) {
            return body;
        }
        InputStream encoded = new ByteArrayInputStream(body.getBytes());
        try (InputStream in = this == GZIP ? new GZIPInputStream(encoded) : new InflaterInputStream(encoded)) {
            return Buffer.buffer(in.readNBytes(maxBytes + 1));
        } catch (StackOverflowError e) {
            // The JDK reads each empty member of a gzip stream with a further call.
            throw new IOException("too many empty members", e);
        }
    }
}
