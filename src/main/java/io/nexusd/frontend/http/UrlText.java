package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.telemetry.SafeText;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Decodes topics and parameters in a URL. A refusal is INVALID_ARGUMENT and names the text. */
final class UrlText {
    private static final int HEX = 16;
    /** A plus that is a whole level of a filter. */
    private static final Pattern WILDCARD = Pattern.compile("(?<=^|/)\\+(?=/|$)");

    private UrlText() {}

    /** Decodes a part of a path, in which only percent signs have a meaning. */
    static String decode(String text) {
        if (text.indexOf('%') < 0 && text.chars().allMatch(c -> c < 0x80)) {
            return text;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) != '%') {
                // The server has taken each byte of the first line for a character.
                bytes.write(text.charAt(i));
                continue;
            }
            int high = i + 2 < text.length() ? Character.digit(text.charAt(i + 1), HEX) : -1;
            int low = high < 0 ? -1 : Character.digit(text.charAt(i + 2), HEX);
            if (low < 0) {
                throw invalid("'" + SafeText.excerpt(text) + "' has a percent sign without two hexadecimal digits");
            }
            bytes.write(high * HEX + low);
            i += 2;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw invalid("'" + SafeText.excerpt(text) + "' is not valid UTF-8");
        }
    }

    /**
     * Decodes the parameters of a query. A plus is a space as in forms, unless it is a whole level of a topic filter.
     *
     * @param query null for none
     * @param known the names that are allowed
     */
    static Map<String, List<String>> parameters(String query, Set<String> known) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String pair : query == null || query.isEmpty() ? new String[0] : query.split("&")) {
            int equals = pair.indexOf('=');
            String name = decode(equals < 0 ? pair : pair.substring(0, equals));
            if (!known.contains(name)) {
                throw invalid("the parameter '" + SafeText.excerpt(name) + "' is unknown; there are "
                        + String.join(", ", new TreeSet<>(known)));
            }
            String value = equals < 0 ? "" : pair.substring(equals + 1);
            values.computeIfAbsent(name, key -> new ArrayList<>())
                    .add(decode(WILDCARD.matcher(value).replaceAll("%2B").replace('+', ' ')));
        }
        return values;
    }
}
