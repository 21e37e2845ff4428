package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.RetainedPage;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.NodeSummary.SlowSubscriber;
import io.nexusd.model.SharedFilter;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.DroppedTopics.DroppedOnTopic;
import java.util.List;
import java.util.function.Predicate;

/** The topics and filters about which a caller may read. Removes the others from answers. */
public final class VisibleTopics {
    /** Hides nothing. */
    public static final VisibleTopics ALL = new VisibleTopics(topic -> true);

    private final Predicate<String> isVisible;

    private VisibleTopics(Predicate<String> isVisible) {
        this.isVisible = isVisible;
    }

    /** The topics and filters that the access rules show to a caller. */
    public static VisibleTopics to(Caller caller, Access access) {
        return access.rights(caller)
                .map(rights -> new VisibleTopics(filter -> Access.isVisible(rights, filter)))
                .orElse(ALL);
    }

    public boolean includes(String filter) {
        return isVisible.test(filter);
    }

    public List<String> of(List<String> filters) {
        return filters.stream().allMatch(isVisible)
                ? filters
                : filters.stream().filter(isVisible).toList();
    }

    /** The members, each with its visible filters. */
    List<PeerView> ofMembers(List<PeerView> members) {
        return members.stream().map(one -> one.withFilters(of(one.filters()))).toList();
    }

    /** The subscriptions that have visible filters. */
    public Subscriptions of(Subscriptions all) {
        return this == ALL
                ? all
                : new Subscriptions(all.subscriptions().stream()
                        .map(one -> one.withFilters(of(one.filters())))
                        .filter(one -> !one.filters().isEmpty())
                        .toList());
    }

    /** The slow subscribers that have visible filters. */
    List<SlowSubscriber> ofSlow(List<SlowSubscriber> all) {
        return all.stream()
                .map(one -> new SlowSubscriber(
                        one.application(), of(one.filters()), one.queueDepth(), one.queueLimit(), one.dropped()))
                .filter(one -> !one.filters().isEmpty())
                .toList();
    }

    public Traffic of(Traffic all) {
        return this == ALL
                ? all
                : new Traffic(
                        all.topics().stream()
                                .filter(one -> isVisible.test(one.topic()))
                                .toList(),
                        all.others());
    }

    public List<DroppedOnTopic> ofDropped(List<DroppedOnTopic> all) {
        return all.stream().filter(one -> isVisible.test(one.topic())).toList();
    }

    public GroupTotals ofGroups(GroupTotals all) {
        return new GroupTotals(
                all.groups().stream().filter(one -> isVisible.test(one.group())).toList(), all.silent());
    }

    /** The meters without those of hidden groups. */
    List<MeterValue> ofMeters(List<MeterValue> all) {
        return all.stream()
                .filter(one -> !one.labels().containsKey("filter")
                        || isVisible.test(new SharedFilter(
                                        one.labels().get("group"), one.labels().get("filter"))
                                .interest()))
                .toList();
    }

    RetainedPage of(RetainedPage page) {
        return new RetainedPage(
                page.envelopes().stream()
                        .filter(one -> isVisible.test(one.topic()))
                        .toList(),
                page.more());
    }
}
