package io.nexusd.core.session.service;

import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.InterestMarks;
import io.nexusd.model.Settings;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.telemetry.SafeText;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for requests of subscribers. A refusal names the value, the rule and the remedy; properties have the names that they have in
 * the API.
 */
final class SubscriptionRules {
    /** The largest length of a client id, in characters. */
    static final int MAX_CLIENT_ID_LENGTH = 128;

    /** The largest length of a subscription id, in characters. */
    static final int MAX_SUBSCRIPTION_ID_LENGTH = ResumeOptions.MAX_ID_LENGTH;

    private SubscriptionRules() {}

    /** Refuses a subscription that is not valid. */
    static void check(SubscribeOptions options, Settings.App limits) {
        if (options.filters().isEmpty()) {
            throw invalid("topics is empty; name at least one topic filter");
        }
        checkOptions(options, limits);
    }

    /** Refuses a resumption that is not valid, whether the subscription is known or not. */
    static void check(ResumeOptions resume, Settings.App limits) {
        String id = resume.id();
        if (id.isEmpty()
                || id.length() > MAX_SUBSCRIPTION_ID_LENGTH
                || id.chars().anyMatch(Character::isISOControl)) {
            throw invalid("subscription_id must have 1 to " + MAX_SUBSCRIPTION_ID_LENGTH
                    + " characters and no control characters; it is in the first event of every subscription");
        }
        checkFilters(resume.filters(), limits);
        try {
            checkOptions(resume.options(), limits);
        } catch (SessionException e) {
            throw new SessionException(e.reason(), "options: " + e.getMessage());
        }
    }

    /** Refuses the position of another cluster. */
    static void checkCluster(ResumeOptions resume, String clusterId) {
        if (resume.position()
                .filter(position -> position.cluster() != clusterId.hashCode())
                .isPresent()) {
            throw new SessionException(
                    Reason.INVALID_POSITION,
                    "position was not made in the cluster '" + clusterId
                            + "' of this node; connect to its own cluster, or resume without it");
        }
    }

    private static void checkOptions(SubscribeOptions options, Settings.App limits) {
        checkFilters(options.filters(), limits);
        if (options.maxQueued() < 0) {
            throw invalid("max_buffer_size is " + options.maxQueued() + "; it must be 0 (the daemon's limit) or more");
        }
        InterestWait.check(options.awaitInterestMs());
        if (options.clientId().length() > MAX_CLIENT_ID_LENGTH
                || options.clientId().chars().anyMatch(Character::isISOControl)) {
            throw invalid(
                    "client_id must have at most " + MAX_CLIENT_ID_LENGTH + " characters and no control characters");
        }
        if (options.isShared()) {
            refuse(SharedFilter.problemWithGroup(options.group()));
        }
        options.acknowledgement().ifPresent(SubscriptionRules::check);
        checkName(options);
    }

    private static void checkName(SubscribeOptions options) {
        String name = options.durable();
        if (name.length() > MAX_SUBSCRIPTION_ID_LENGTH || name.chars().anyMatch(Character::isISOControl)) {
            throw invalid("durable is '" + SafeText.excerpt(name) + "'; a name has at most "
                    + MAX_SUBSCRIPTION_ID_LENGTH + " characters and no control characters");
        }
        if (options.isNamed() && options.isShared()) {
            throw invalid(
                    "durable is '" + SafeText.excerpt(name) + "' and group is '" + SafeText.excerpt(options.group())
                            + "'; a name has one holder, and a group has many; leave one of them out");
        }
    }

    private static void check(AcknowledgementRules rules) {
        checkCount("concurrency", rules.concurrency());
        if (rules.maxInFlight() < 1 || rules.maxInFlight() > AcknowledgementRules.MAX_IN_FLIGHT) {
            throw invalid("max_in_flight is " + rules.maxInFlight() + "; it must be 1 to "
                    + AcknowledgementRules.MAX_IN_FLIGHT + ", or 0 for the default");
        }
        if (rules.timeoutMs() < 0) {
            throw invalid("ack_timeout_ms is " + rules.timeoutMs() + "; it must be 0 (no timeout) or more");
        }
        if (rules.maxDeliveries() < 0) {
            throw invalid("max_deliveries is " + rules.maxDeliveries() + "; it must be 0 (no limit) or more");
        }
        if (!rules.deadLetterTopic().isEmpty()) {
            Topic.problemWithTopic(rules.deadLetterTopic()).ifPresent(problem -> {
                throw invalid("dead_letter_topic: " + problem);
            });
        }
    }

    /** Refuses a worker that would begin a group, if only some groups are open. */
    static void checkGroups(String group, List<String> filters, Set<String> onlyOpen) {
        for (String filter : onlyOpen.isEmpty() ? List.<String>of() : filters) {
            if (!onlyOpen.contains(new SharedFilter(group, filter).interest())) {
                throw new SessionException(
                        Reason.LIMIT,
                        "the group '" + SafeText.excerpt(group) + "' with the filter '" + SafeText.excerpt(filter)
                                + "' cannot begin: the mesh has " + onlyOpen.size()
                                + " groups, and no more may have workers or jobs; use a group that exists, or"
                                + " stop the workers of another one and delete its jobs (GROUPS lists them)");
            }
        }
    }

    /** Refuses a report about deliveries that is not valid. */
    static void check(Acknowledgement report) {
        if (report.id().isEmpty()) {
            throw invalid("subscription_id is empty; it is in the first event of every subscription");
        }
        checkCount("concurrency", report.leases().concurrency().orElse(0));
        checkCount("prefetch", report.leases().prefetch().orElse(0));
        if (report.leases().extensionMs() < 0) {
            throw invalid(
                    "extension_ms is " + report.leases().extensionMs() + "; it must be 0 (ack_timeout_ms) or more");
        }
        checkCount("overdue_handlers", report.handlers().overdue().orElse(0));
        if (report.handlers().releaseDelayMs() < 0) {
            throw invalid("release_delay_ms is " + report.handlers().releaseDelayMs() + "; it must be 0 or more");
        }
        if (report.handlers().blockedAfter() < 0) {
            throw invalid("blocked_after is " + report.handlers().blockedAfter()
                    + "; it must be a delivery_id, or 0 for none");
        }
        if (report.upTo() < 0) {
            throw invalid("up_to is " + report.upTo() + "; it must be a delivery_id, or 0 for none");
        }
        if (report.redeliveryDelayMs() < 0) {
            throw invalid("redelivery_delay_ms is " + report.redeliveryDelayMs() + "; it must be 0 or more");
        }
    }

    private static void checkCount(String name, int value) {
        if (value < 0 || value > AcknowledgementRules.MAX_IN_FLIGHT) {
            throw invalid(name + " is " + value + "; it must be 0 to " + AcknowledgementRules.MAX_IN_FLIGHT);
        }
    }

    private static void checkFilters(List<String> filters, Settings.App limits) {
        if (filters.size() > limits.maxTopicsPerSubscription()) {
            throw new SessionException(
                    Reason.LIMIT,
                    "the request has " + filters.size() + " topic filters; at most "
                            + limits.maxTopicsPerSubscription()
                            + " are allowed in a subscription (app.max-topics-per-subscription)");
        }
        filters.forEach(filter -> refuse(problemWith(filter)));
    }

    private static Optional<String> problemWith(String filter) {
        if (InterestMarks.isMark(filter)) {
            return Optional.of("filter '" + SafeText.excerpt(filter) + "' begins with '"
                    + filter.substring(0, filter.indexOf('/') + 1)
                    + "', which nodes use among themselves and no topic matches; remove the filter");
        }
        return SharedFilter.isShared(filter)
                ? Optional.of("filter '" + SafeText.excerpt(filter)
                        + "' begins with '$share/'; name the group in the field group")
                : Topic.problemWithFilter(filter);
    }

    private static void refuse(Optional<String> problem) {
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
    }

    private static SessionException invalid(String text) {
        return new SessionException(Reason.INVALID, text);
    }
}
