package io.nexusd.bridge.mapping;

import io.nexusd.bridge.engine.InboundRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The headers that the bridge adds. */
public final class BridgeHeaders {
    /** The id of the message. */
    public static final String ID = "nexusd-id";
    /** The topic of the message in the mesh. */
    public static final String TOPIC = "nexusd-topic";
    /** The node that has accepted the message. */
    public static final String SOURCE = "nexusd-source";
    /** The time of the publish, in milliseconds since 1970. */
    public static final String TIME = "nexusd-time";
    /** The end of the lifetime of a retained message, in milliseconds since 1970. */
    public static final String EXPIRES = "nexusd-expires";
    /** The key of the record, for engines without keys. */
    public static final String KEY = "nexusd-key";
    /** The way of the message, see {@link Via}. */
    public static final String VIA = "nexusd-via";
    /** The topic on which a source has published a message. On another topic, {@link #VIA} is a copy that an application has made. */
    public static final String VIA_TOPIC = "nexusd-via-topic";
    /** The record that a message comes from: name, partition and offset, divided by spaces. */
    public static final String RECORD = "nexusd-record";
    /** The media type of the payload. */
    public static final String CONTENT_TYPE = "content-type";
    /** The id that connects a reply with its request. */
    public static final String CORRELATION_ID = "correlation-id";
    /** The bridge and route that could not deliver a message. */
    public static final String DEAD_LETTER_ROUTE = "nexusd-dead-letter-route";
    /** Why. */
    public static final String DEAD_LETTER_REASON = "nexusd-dead-letter-reason";
    /** The name of the message or record that could not be delivered. */
    public static final String DEAD_LETTER_TOPIC = "nexusd-dead-letter-topic";

    /** The size of the payload that a dead letter lacks, because the engine has refused it. */
    public static final String DEAD_LETTER_OMITTED = "nexusd-dead-letter-omitted-bytes";

    /** Precedes the name of a publisher's header that the record of a retained message needs for itself. */
    private static final String KEPT = "nexusd-kept-";

    private static final Set<String> OF_TABLES =
            Set.of(ID, TOPIC, SOURCE, TIME, EXPIRES, VIA, CONTENT_TYPE, CORRELATION_ID);

    private BridgeHeaders() {}

    /** Returns the value of {@link #RECORD}. */
    public static String record(InboundRecord record) {
        return record.name() + " " + record.partition() + " " + record.offset();
    }

    /** Returns a copy of the headers of a retained message in which none has a meaning for a table. */
    public static Map<String, String> protect(Map<String, String> headers) {
        Map<String, String> renamed = new LinkedHashMap<>();
        headers.forEach((name, value) ->
                renamed.put(OF_TABLES.contains(name) || name.startsWith(KEPT) ? KEPT + name : name, value));
        return renamed;
    }

    /** The reverse of {@link #protect}. */
    static Map<String, String> unprotect(Map<String, String> headers) {
        Map<String, String> original = new LinkedHashMap<>();
        headers.forEach(
                (name, value) -> original.put(name.startsWith(KEPT) ? name.substring(KEPT.length()) : name, value));
        return original;
    }
}
