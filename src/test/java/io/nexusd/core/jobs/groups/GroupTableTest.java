package io.nexusd.core.jobs.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.proto.notes.Wire.Audience;
import io.nexusd.proto.notes.Wire.GroupState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupTableTest extends JobFixture {
    private static final String WILDCARD = "$share/w/#";
    private static final String DOLLAR = "%$aws/x";

    private List<Group> collecting() {
        return groups.matching("j/1");
    }

    private GroupTable restarted() {
        GroupTable next = new GroupTable(clock, disk);
        disk.rows(Table.GROUPS).forEach(next::restore);
        disk.rows(Table.DECLARERS).forEach(next::restoreDeclarers);
        return next;
    }

    @Test
    void shouldFindGroupsByTopic() {
        group("$share/w/x");
        assertThat(collecting()).isEmpty();
        Group idle = group(GROUP);
        Group active = group(OTHER);
        assertThat(collecting()).containsExactly(idle, active);

        groups.expire(idle);
        assertThat(collecting()).containsExactly(active);
        groups.remove(active);
        assertThat(groups.matching("j/1")).isEmpty();
        assertThat(idle.isExpired()).isTrue();
        groups.touch(idle);
        assertThat(collecting()).containsExactly(idle);
    }

    @Test
    void shouldReviveAnExpiredGroupOnlyForAWorker() {
        groups.expire(group(GROUP));
        members.addPlain(9, List.of(GROUP));
        assertThat(collecting()).isEmpty();
        worker(GROUP);
        assertThat(collecting()).hasSize(1);
    }

    @Test
    void shouldChargeAGroupAndUpToSixteenDeclarers() {
        Group group = group(GROUP);
        IntStream.range(0, 20).forEach(i -> groups.setDeclarer(group, "n" + i, true));
        groups.setDeclarer(group, "n0", false);
        assertThat(groups.bytes()).isEqualTo(600 + 2L * GROUP.length() + 15 * 96);
        assertThat(restarted().get(GROUP).declarers).isEqualTo(group.declarers);
        assertThat(group.mayBeDeclared()).isTrue();
        groups.remove(group);
        assertThat(groups.bytes()).isZero();
        assertThat(disk.rows(Table.DECLARERS)).isEmpty();
        assertThat(groups.named("w")).isEmpty();
    }

    @Test
    void shouldKeepThePolicyOfTheLastWorkerThroughRestarts() {
        members.addWorker(1, List.of(GROUP), Optional.of(BacklogPolicy.BLOCK));
        members.remove(1);
        restarted();
        assertThat(restarted().get(GROUP).whenFull()).contains(BacklogPolicy.BLOCK);
    }

    @Test
    void shouldPreferTheDeclaredPolicy() {
        announce(server("a"), GroupState.newBuilder().setWorkers(1).setWhenFull("block"));
        rules.declare(GROUP, "");
        members.declare(rules.get().declared());
        assertThat(group(GROUP).whenFull()).contains(BacklogPolicy.REFUSE);
        members.declare(Map.of());
        assertThat(group(GROUP).whenFull()).contains(BacklogPolicy.BLOCK);
    }

    @Test
    void shouldNotBeginAGroupBeforeItsLastEnd() {
        Group sibling = group("$share/w/x");
        groups.remove(group(GROUP));
        assertThat(groups.named("w")).containsExactly(sibling);
        Group again = groups.obtain(GROUP, 1, MINUTE);
        assertThat(again.since()).isPositive().isEqualTo(groups.endedAt(GROUP));
        assertThat(again.idleFromNs()).isEqualTo(nowNs - ns(MINUTE));
        assertThat(groups.takeChangedNames()).containsExactly("w");
        assertThat(groups.takeChangedNames()).isEmpty();
    }

    @Test
    void shouldMakeRoomInAFullTableOnlyForANewGroupInUse() {
        disk.isOn = false;
        groups.onFull(() -> groups.remove(groups.all().iterator().next()));
        IntStream.range(0, 16_384).forEach(i -> group("$share/g" + i + "/j"));
        assertThat(groups.obtain(GROUP, 1, 1)).isNull();
        assertThat(group(GROUP)).isNotNull().isSameAs(group(GROUP));
        assertThat(groups.all()).hasSize(16_384);
    }

    @Test
    void shouldTakeAGroupInUseBeyondItsLimitAndThenCountAsFull() {
        disk.isOn = false;
        IntStream.range(0, 16_384).forEach(i -> group("$share/g" + i + "/j"));
        assertThat(groups.keysIfFull(key -> !key.equals("$share/g7/j"))).isEmpty();

        assertThat(group(GROUP)).isNotNull();

        assertThat(groups.keysIfFull(key -> true)).hasSize(16_385).contains(GROUP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "block", "block\n5"})
    void shouldCollectEveryTopicForARowWithoutAnAudience(String state) {
        disk.put(Table.GROUPS, WILDCARD, 0, Bytes.utf8(state), null);
        disk.rows(Table.GROUPS).forEach(groups::restore);

        mqttWorker(WILDCARD);

        assertThat(groups.get(WILDCARD).takes(DOLLAR)).isTrue();
        assertThat(restarted().get(WILDCARD).audience).isEqualTo(Audience.AUDIENCE_ANY);
    }

    @Test
    void shouldCollectEveryTopicAfterAWorkerOfANodeThatStatesNoAudience() {
        NodeId older = server("a");
        mqttWorker(WILDCARD);
        Group group = groups.get(WILDCARD);
        assertThat(group.takes(DOLLAR)).isFalse();

        groups.update(group, older, GroupState.newBuilder().setWorkers(1).build());
        groups.update(group, older, null);

        assertThat(group.takes(DOLLAR)).isTrue();
    }
}
