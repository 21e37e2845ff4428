package io.nexusd.model;

import java.util.Optional;

/**
 * A filter whose messages are shared by the members of a group. Nodes exchange it as part of their interest in the form
 * {@code $share/group/filter}, which matches no topic that can be published to. The hash of the interest thereby covers groups.
 *
 * @param group a valid group name
 * @param filter a valid filter
 */
public record SharedFilter(String group, String filter) {
    /** Longest group name, in characters. */
    public static final int MAX_GROUP_LENGTH = 128;

    private static final String PREFIX = "$share/";

    /** Whether an element of an interest has the form of a shared filter. */
    public static boolean isShared(String interest) {
        return interest.startsWith(PREFIX);
    }

    /** Parses an element of an interest; empty when it is not a valid shared filter. */
    public static Optional<SharedFilter> of(String interest) {
        int slash = isShared(interest) ? interest.indexOf('/', PREFIX.length()) : -1;
        if (slash < 0) {
            return Optional.empty();
        }
        SharedFilter shared =
                new SharedFilter(interest.substring(PREFIX.length(), slash), interest.substring(slash + 1));
        boolean valid = problemWithGroup(shared.group).isEmpty()
                && Topic.problemWithFilter(shared.filter).isEmpty();
        return valid ? Optional.of(shared) : Optional.empty();
    }

    /** Parses the form {@code group/filter} of the configuration; empty when it is not valid. */
    public static Optional<SharedFilter> declared(String text) {
        return of(isShared(text) ? text : PREFIX + text);
    }

    /** The filter of an element of an interest, whether it is shared or not. */
    public static String filterOf(String interest) {
        return of(interest).map(SharedFilter::filter).orElse(interest);
    }

    /** As {@link Topic#isHiddenFromMqtt}, for an element of an interest that is known to be shared. */
    public static boolean isHiddenFromMqtt(String interest, String topic) {
        // This runs for each job, and most topics need no parsing.
        return Topic.isHiddenFromMqtt("#", topic) && Topic.isHiddenFromMqtt(filterOf(interest), topic);
    }

    /** The name of the group in an element of an interest that is known to be shared. */
    public static String nameOf(String interest) {
        return of(interest).orElseThrow().group();
    }

    /** The rule that a group name breaks, with the remedy; empty when it is valid. */
    public static Optional<String> problemWithGroup(String group) {
        if (group.isEmpty() || group.length() > MAX_GROUP_LENGTH) {
            return Optional.of("group has " + group.length() + " characters; it needs 1 to " + MAX_GROUP_LENGTH);
        }
        for (int i = 0; i < group.length(); i++) {
            char c = group.charAt(i);
            if (c == '/' || c == '+' || c == '#' || Character.isISOControl(c)) {
                return Optional.of("group contains '/', '+', '#' or a control character; none of them is allowed");
            }
        }
        return Optional.empty();
    }

    /** The form in which nodes exchange it. */
    public String interest() {
        return PREFIX + group + "/" + filter;
    }

    /** The form {@code group/filter} of the configuration. */
    public String declaration() {
        return group + "/" + filter;
    }

    /** The command by which an operator ends this group with its jobs. */
    public String deleteCommand() {
        return "nexusd-cli GROUPS DELETE " + ShellWord.first(group) + " "
                + (group.startsWith("-") ? ShellWord.of(filter) : ShellWord.first(filter));
    }
}
