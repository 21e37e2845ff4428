package io.nexusd.model;

import java.util.List;

/**
 * The elements of an interest that describe other elements: the marks of {@link StoredFilter}, and those of groups that have only MQTT
 * members on the node. A mark is a valid filter that matches no topic that can be published to, and arrives together with the route.
 */
public final class InterestMarks {
    /** Precedes the SHA-256 of a shared filter, which may itself be too long for a filter. */
    public static final String MQTT_ONLY = "$mqtt-only/";

    private InterestMarks() {}

    public static boolean isMark(String interest) {
        return StoredFilter.isMark(interest) || isMqttOnly(interest);
    }

    public static boolean isMqttOnly(String interest) {
        return interest.startsWith(MQTT_ONLY);
    }

    /** An interest without its marks. It may be large, so one that has none is not copied. */
    public static List<String> without(List<String> interest) {
        return interest.stream().anyMatch(InterestMarks::isMark)
                ? interest.stream().filter(element -> !isMark(element)).toList()
                : interest;
    }
}
