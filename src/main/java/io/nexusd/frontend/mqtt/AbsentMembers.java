package io.nexusd.frontend.mqtt;

import io.nexusd.bus.Jobs;
import io.nexusd.model.SharedFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The groups in which sessions have members whose clients are away. They collect jobs as long as one of these sessions lasts. */
final class AbsentMembers {
    private final MqttNode node;
    private final Map<String, Integer> byGroup = new HashMap<>();
    private boolean isScheduled;

    AbsentMembers(MqttNode node) {
        this.node = node;
    }

    /** Adds members, or removes them for a change of -1. Those with QoS 0 get no jobs. */
    void change(Iterable<Filter> shared, int change) {
        for (Filter filter : shared) {
            if (filter.qos() > 0) {
                String group = new SharedFilter(filter.group(), filter.topics()).interest();
                Integer members =
                        byGroup.merge(group, change, (count, more) -> count + more == 0 ? null : count + more);
                if (members == null || members == change) {
                    announce();
                }
            }
        }
    }

    private void announce() {
        if (!isScheduled) {
            isScheduled = true;
            node.later(() -> {
                isScheduled = false;
                node.bus().publish(Jobs.KEPT, new Jobs.Kept(List.copyOf(byGroup.keySet())));
            });
        }
    }
}
