package io.nexusd.frontend.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of an event, with which a subscriber resumes. A browser returns it to any node, also during a rolling update, so the text between
 * its two parts keeps the form that nodes of the last release read and write.
 *
 * @param subscription the id of the subscription
 * @param position the text of a position; empty for a member of a group
 */
record EventId(String subscription, String position) {
    private static final Pattern PARTS =
            Pattern.compile("(.+)/[0-9a-z]{1,13}\\.[0-9]{1,18}/([0-9A-Za-z%*+._-]*)", Pattern.DOTALL);
    private static final String SEPARATOR = "%00";

    static EventId parse(String text) {
        Matcher matcher = PARTS.matcher(text);
        if (!matcher.matches()) {
            return new EventId(text, "");
        }
        String rest = matcher.group(2);
        int at = rest.lastIndexOf(SEPARATOR);
        return new EventId(matcher.group(1), at < 0 ? "" : rest.substring(at + SEPARATOR.length()));
    }

    @Override
    public String toString() {
        return position.isEmpty() ? subscription : subscription + "/0.0/" + SEPARATOR + position;
    }
}
