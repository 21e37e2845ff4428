package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupAssignmentTest {
    private static final String FILTER = "$share/g/a/+";

    private final GroupAssignment groups = new GroupAssignment();

    private Set<String> matched(String topic) {
        Set<String> matched = new LinkedHashSet<>();
        groups.match(topic, matched);
        return matched;
    }

    @Test
    void shouldMatchByTheFilterWhileItHasHolders() {
        groups.addMember(FILTER, 1);
        groups.addNode(FILTER, new NodeId("n"));
        assertThat(matched("a/b")).containsExactly(FILTER);
        assertThat(matched("a")).isEmpty();
        groups.removeMember(FILTER, 1);
        assertThat(matched("a/b")).containsExactly(FILTER);
        groups.removeNode(FILTER, new NodeId("n"));
        assertThat(matched("a/b")).isEmpty();
        assertThat(groups.assignMember(FILTER, "a/b")).isEmpty();
        assertThat(groups.assignNode(FILTER, "a/b")).isEmpty();
    }

    @Test
    void shouldPassOverOnlyTheNodesThatMarkTheGroupAndOnlyForHiddenTopics() {
        String all = "$share/g/#";
        NodeId marking = new NodeId("marking");
        NodeId other = new NodeId("other");
        groups.addMember(all, 1);
        groups.spread(all, 1);
        groups.addNode(all, marking);
        groups.setMqttOnly(marking, List.of(groups.mqttOnlyMark(all).orElseThrow()));
        assertThat(matched("%$a")).isEmpty();
        assertThat(groups.assignNode(all, "a")).contains(marking);

        groups.addNode(all, other);
        assertThat(matched("%$a")).containsExactly(all);
        assertThat(groups.assignNode(all, "%$a")).contains(other);
        assertThat(groups.assignNode(all, "%$a")).contains(other);

        groups.addMember(all, 2);
        assertThat(groups.mqttOnlyMark(all)).isEmpty();
    }

    @Test
    void shouldAssignToMembersRoundRobin() {
        groups.addMember(FILTER, 1);
        groups.addMember(FILTER, 2);
        assertThat(groups.assignMember(FILTER, "a/b")).contains(1L);
        assertThat(groups.assignMember(FILTER, "a/b")).contains(2L);
        assertThat(groups.assignMember(FILTER, "a/b")).contains(1L);
        groups.removeMember(FILTER, 1);
        assertThat(groups.assignMember(FILTER, "a/b")).contains(2L);
    }
}
