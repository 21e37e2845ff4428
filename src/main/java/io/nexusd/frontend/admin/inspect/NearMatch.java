package io.nexusd.frontend.admin.inspect;

import io.nexusd.model.Topic;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Recognizes a filter that misses a topic by one of the usual mistakes. */
public final class NearMatch {
    /** Shorter levels that differ in one character are usually meant to differ. */
    private static final int MIN_MISSPELLED_CHARS = 4;

    private NearMatch() {}

    /** Why a filter nearly matches a topic; empty if it matches, or differs more. */
    public static Optional<String> reason(String filter, String topic) {
        if (Topic.matches(filter, topic)) {
            return Optional.empty();
        }
        if (Topic.matches(filter.toLowerCase(Locale.ROOT), topic.toLowerCase(Locale.ROOT))) {
            return Optional.of("upper and lower case differ");
        }
        if (Topic.matches(filter.replace('.', '/'), topic.replace('.', '/'))) {
            return Optional.of("levels are separated by /, not by a dot");
        }
        if (Topic.matches(filter.replace('*', '+'), topic)) {
            return Optional.of("* is no wildcard; use + for one level, or # for all further ones");
        }
        int lastSlash = topic.lastIndexOf('/');
        if (lastSlash > 0 && Topic.matches(filter, topic.substring(0, lastSlash))) {
            return Optional.of("the topic has one more level; end the filter with /#");
        }
        int lastFilterSlash = filter.lastIndexOf('/');
        if (lastFilterSlash > 0 && Topic.matches(filter.substring(0, lastFilterSlash), topic)) {
            return Optional.of("the filter has one more level");
        }
        return misspelled(List.of(filter.split("/", -1)), List.of(topic.split("/", -1)));
    }

    private static Optional<String> misspelled(List<String> filter, List<String> topic) {
        boolean isOpen = filter.get(filter.size() - 1).equals("#");
        int levels = filter.size() - (isOpen ? 1 : 0);
        if (isOpen ? topic.size() < levels : topic.size() != levels) {
            return Optional.empty();
        }
        Optional<String> reason = Optional.empty();
        for (int i = 0; i < levels; i++) {
            String wanted = filter.get(i);
            if (!wanted.equals("+") && !wanted.equals(topic.get(i))) {
                if (reason.isPresent() || !isTypo(wanted, topic.get(i))) {
                    return Optional.empty();
                }
                reason = Optional.of("'" + wanted + "' is not '" + topic.get(i) + "'");
            }
        }
        return reason;
    }

    /** Whether one letter was added, left out or replaced, or two were swapped. Levels that differ in a digit name different things. */
    private static boolean isTypo(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int start = 0;
        while (start < shorter && one.charAt(start) == other.charAt(start)) {
            start++;
        }
        int end = 0;
        while (end < shorter - start && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
            end++;
        }
        String here = one.substring(start, one.length() - end);
        String there = other.substring(start, other.length() - end);
        boolean isSwap = here.length() == 2
                && new StringBuilder(here).reverse().toString().equals(there);
        return Math.max(one.length(), other.length()) >= MIN_MISSPELLED_CHARS
                && (here + there).chars().noneMatch(Character::isDigit)
                && (isSwap || Math.max(here.length(), there.length()) == 1);
    }
}
