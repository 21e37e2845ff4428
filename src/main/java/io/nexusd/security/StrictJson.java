package io.nexusd.security;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.util.Map;

/**
 * Reads the JSON of keys and tokens with Jackson. The reader of Nimbus gives no line for an error, takes an array for an object, and
 * misses repeated names in nested objects.
 */
public final class StrictJson {
    private static final int MAX_DEPTH = 32;

    /** Names are not interned, because unauthenticated clients choose them and could fill the table of interned texts. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private StrictJson() {}

    /** Parses a text that is one object. The message of an exception may quote the text. */
    public static Map<String, Object> object(String text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new JsonParseException(parser, "not an object");
            }
            Map<String, Object> object = JacksonCodec.parseObject(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "text after the object");
            }
            return object;
        }
    }

    /** Whether a text was refused because it is cut off. */
    static boolean isIncomplete(IOException e) {
        return String.valueOf(e.getMessage()).startsWith("Unexpected end-of-input");
    }

    /** Describes an error without the message of the parser, which may quote a secret if a path names the wrong file. */
    static String problem(String name, String text, IOException e) {
        JsonLocation at = e instanceof JsonProcessingException json ? json.getLocation() : null;
        String problem = (at == null ? "" : "line " + at.getLineNr() + ": ") + name + " is not a JSON object";
        if (!text.stripLeading().startsWith("{")) {
            return problem;
        }
        if (String.valueOf(e.getMessage()).startsWith("Duplicate field")) {
            return problem + " without repeated names; remove one of them";
        }
        if (isIncomplete(e)) {
            return problem + ": it ends before all quotes and brackets are closed";
        }
        if (at == null) {
            return problem + ": it is nested too deeply, or a value is too long";
        }
        int offset = (int) Math.max(0, Math.min(text.length(), at.getCharOffset()));
        String near = text.substring(Math.max(0, offset - 1), Math.min(text.length(), offset + 1));
        return problem + ": syntax error near column " + at.getColumnNr() + "; "
                + Lookalikes.in(near.strip())
                        .map(found -> "it " + found)
                        .orElse("check the commas, double quotes and brackets, and remove comments");
    }
}
