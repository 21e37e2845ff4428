package io.nexusd.security;

import io.nexusd.model.SidecarNames;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds valid entries of access rules that probably match less than their author expects. Each warning is read after the entry. */
final class RuleWarnings {
    private static final Pattern FOREIGN_WILDCARD = Pattern.compile("\\*|(^|[./])>$");
    private static final Pattern FOREIGN_PLACEHOLDER = Pattern.compile("(^|/)(%[uc]|\\$principal|<principal>)(/|$)");
    private static final Pattern SEVERAL = Pattern.compile("[,;] | - |/[^/]*[,;][^/]*/");
    private static final Pattern MISSPELLED_ROLE = Pattern.compile("(?i)(roles?|groups?) ?[:=].*");

    private static final Pattern MIXED_ALPHABETS = Pattern.compile("[A-Za-z]\\p{IsCyrillic}|\\p{IsCyrillic}[A-Za-z]");

    private RuleWarnings() {}

    static Optional<String> ofTopic(String filter) {
        if (FOREIGN_WILDCARD.matcher(filter).find()) {
            return Optional.of(
                    "matches only a topic of exactly this name; write '+' for one level or '#' for all further levels, separated by '/'");
        }
        if (FOREIGN_PLACEHOLDER.matcher(filter).find()) {
            return Optional.of("has no placeholder; write {principal} for the name of the caller");
        }
        if (filter.contains("%23") || filter.toUpperCase(Locale.ROOT).contains("%2B")) {
            return Optional.of("is encoded as in a URL; write '#' and '+' themselves");
        }
        if (filter.indexOf('\\') >= 0) {
            return Optional.of("has a backslash; separate levels by '/'");
        }
        return SEVERAL.matcher(filter).find()
                ? Optional.of("is one filter; write several as [\"a/b\", \"c/d\"]")
                : ofName(filter);
    }

    static Optional<String> ofCaller(String text, boolean isQuoted) {
        CallerPattern pattern = new CallerPattern(text);
        if (pattern.isRole()) {
            return pattern.role().contains("*")
                    ? Optional.of("has a '*', which is no wildcard in roles; list the roles")
                    : ofName(pattern.role());
        }
        if (MISSPELLED_ROLE.matcher(text).matches()) {
            return Optional.of("names a principal; write role:NAME for a role");
        }
        if (text.equalsIgnoreCase(Caller.ANONYMOUS) && !text.equals(Caller.ANONYMOUS)) {
            return Optional.of("names a principal; write anonymous for callers without a credential");
        }
        if (text.endsWith("#") || text.equals("+") || text.contains("**") || text.equals("system:serviceaccount:*")) {
            return Optional.of(
                    "does not match several parts of a name; write one '*' for each part, or \"*\" for all callers");
        }
        if (text.startsWith("system:serviceaccounts")) {
            return Optional.of(
                    "is a group of Kubernetes, which tokens do not state; write system:serviceaccount:NAMESPACE:*");
        }
        if (text.startsWith("spiffe://nexusd.local/") && text.split("/").length < 6) {
            return Optional.of(
                    "matches no certificate of nexusd certs, whose names have three parts, such as spiffe://nexusd.local/*/sidecar/shop");
        }
        if (text.startsWith("CN=") || text.startsWith("/CN=")) {
            return Optional.of("does not match a certificate; write its common name alone");
        }
        return !isQuoted && text.contains(" ")
                ? Optional.of("is one name; separate several by commas, or put this one in quotes")
                : ofName(text);
    }

    /** The warning about one caller of a rule, which is named in the rule itself or in one of its roles. */
    static Optional<String> ofCallerIn(AccessRule rule, String caller) {
        if (caller.contains("/") && rule.allowsInVain(caller)) {
            return Optional.of(
                    "has a '/', so topics with {principal} allow it nothing; write its topic, such as replies/shop/#");
        }
        boolean administers =
                rule.actions().contains(Action.ADMIN) || rule.actions().contains(Action.WATCH);
        return rule.allowing() && administers && SidecarNames.isOfSidecar(caller)
                ? Optional.of("is a sidecar, which can neither administer nor watch; call a server with a token")
                : Optional.empty();
    }

    static Optional<String> ofName(String text) {
        if (text.isEmpty() || !text.equals(text.strip()) || text.contains(" /") || text.contains("/ ")) {
            return Optional.of("is empty or has a blank at the edge of a name; remove it");
        }
        if ("\"'`".indexOf(text.charAt(text.length() - 1)) >= 0) {
            return Optional.of("ends with a quote that is part of the name; write one pair of straight quotes");
        }
        if (!Normalizer.isNormalized(text, Normalizer.Form.NFC)) {
            return Optional.of("has a letter and its accent as two characters; type the letter again");
        }
        if (MIXED_ALPHABETS.matcher(text).find()) {
            return Optional.of("has Latin and Cyrillic letters in one word; type the word again");
        }
        return Lookalikes.in(text);
    }

    /** Whether a rule denies to {@code *} what one of the others allows to anonymous callers, whom {@code *} does not include. */
    static boolean sparesAnonymous(AccessRule rule, List<AccessRule> anonymous) {
        return !rule.allowing()
                && rule.callers().contains(new CallerPattern("*"))
                && rule.actions().stream()
                        .anyMatch(action -> anonymous.stream()
                                        .noneMatch(other -> !other.allowing()
                                                && other.actions().contains(action)
                                                && other.topics().containsAll(rule.topics()))
                                && anonymous.stream()
                                        .anyMatch(other -> other.allowing()
                                                && other.actions().contains(action)
                                                && (action == Action.ADMIN
                                                        || other.topics().stream()
                                                                .anyMatch(filter -> rule.denies(action, filter)))));
    }
}
