package io.nexusd.frontend.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The values of the {@code ce-} headers of a CloudEvent, which are percent-encoded in HTTP and plain text in a message. */
final class CloudEventHeaders {
    static final String PREFIX = "ce-";

    private static final char REPLACEMENT = 0xFFFD;

    private CloudEventHeaders() {}

    /** Returns the attribute in a header. Some SDKs encode nothing, so a value that is no valid encoding stays as it is. */
    static String decode(String header) {
        boolean isQuoted = header.length() > 1 && header.startsWith("\"") && header.endsWith("\"");
        String value = isQuoted ? header.substring(1, header.length() - 1).replaceAll("\\\\(.)", "$1") : header;
        try {
            String decoded = URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
            return decoded.indexOf(REPLACEMENT) < 0 ? decoded : value;
        } catch (IllegalArgumentException e) {
            return value;
        }
    }

    static String encode(String attribute) {
        StringBuilder header = new StringBuilder();
        for (byte b : attribute.getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && b <= '~' && b != '"' && b != '%') {
                header.append((char) b);
            } else {
                header.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return header.toString();
    }
}
