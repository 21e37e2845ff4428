package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.Sample;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.views.DroppedTopic;
import io.nexusd.proto.views.Ledger;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The topics and filters about which a caller may read. Removes the others from answers. */
public final class VisibleTopics {
    /** Hides nothing. */
    public static final VisibleTopics ALL = new VisibleTopics(topic -> true);

    /** For answers that show no topics. */
    public static final VisibleTopics NONE = new VisibleTopics(topic -> false);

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

    public GetTrafficResponse of(GetTrafficResponse all) {
        return all.toBuilder()
                .clearTopics()
                .addAllTopics(among(all.getTopicsList(), TopicTraffic::getTopic))
                .build();
    }

    public Ledger of(Ledger all) {
        return all.toBuilder()
                .clearDroppedTopics()
                .addAllDroppedTopics(among(all.getDroppedTopicsList(), DroppedTopic::getTopic))
                .build();
    }

    public <T> List<T> among(List<T> all, Function<T, String> topic) {
        return all.stream().filter(one -> includes(topic.apply(one))).toList();
    }

    /** The subscriptions that have visible filters. */
    public List<Client> ofClients(List<Client> all) {
        return this == ALL
                ? all
                : all.stream()
                        .map(one -> one.toBuilder()
                                .clearTopics()
                                .addAllTopics(of(one.getTopicsList()))
                                .build())
                        .filter(one -> one.getTopicsCount() > 0)
                        .toList();
    }

    public GroupTotals ofGroups(GroupTotals all) {
        return new GroupTotals(among(all.groups(), Figures::getGroup), all.silent());
    }

    /** The meters without those of hidden groups. */
    public List<Sample> ofMeters(List<Sample> all) {
        return all.stream()
                .filter(one -> !one.containsLabels("filter")
                        || includes(new SharedFilter(one.getLabelsMap().get("group"), one.getLabelsOrThrow("filter"))
                                .interest()))
                .toList();
    }
}
