package io.nexusd.frontend.http;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of an event, with which a subscriber resumes: {@code subscription/session.number/message}. The subscription id alone stands for everything
 * that was written. The id of the message is encoded as in a URL, because applications and other nodes choose some of them: a line break would begin
 * another event.
 *
 * @param subscription the id of the subscription
 * @param session the session to which the number belongs, empty for none
 * @param number the number of the last message in that session
 * @param messageId the last message, for a node that does not know the session; may be empty
 * @param position the text of a position for every node, or empty. It follows the message after {@code %00}
 */
record EventId(String subscription, String session, long number, String messageId, String position) {
    private static final Pattern WITH_POSITION =
            Pattern.compile("(.+)/([0-9a-z]{1,13})\\.([0-9]{1,18})/([0-9A-Za-z%*+._-]*)", Pattern.DOTALL);

    private static final String SEPARATOR = "%00";

    EventId(String subscription, String session, long number, String messageId) {
        this(subscription, session, number, messageId, "");
    }

    static EventId parse(String text) {
        Matcher matcher = WITH_POSITION.matcher(text);
        if (!matcher.matches()) {
            return new EventId(text, "", 0, "");
        }
        String rest = matcher.group(4);
        int at = rest.lastIndexOf(SEPARATOR);
        return new EventId(
                matcher.group(1),
                matcher.group(2),
                Long.parseLong(matcher.group(3)),
                decoded(at < 0 ? rest : rest.substring(0, at)),
                at < 0 ? "" : rest.substring(at + SEPARATOR.length()));
    }

    private static String decoded(String messageId) {
        try {
            return URLDecoder.decode(messageId, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // The number is enough for the node that has assigned it.
            return "";
        }
    }

    @Override
    public String toString() {
        return session.isEmpty()
                ? subscription
                : subscription + "/" + session + "." + number + "/"
                        + URLEncoder.encode(messageId, StandardCharsets.UTF_8)
                        + (position.isEmpty() && messageId.indexOf(0) < 0 ? "" : SEPARATOR + position);
    }
}
