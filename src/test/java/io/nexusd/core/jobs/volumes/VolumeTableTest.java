package io.nexusd.core.jobs.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.Sighting;
import io.nexusd.proto.jobs.VolumeHello;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeTableTest extends JobFixture {
    private final NodeId peer = server("a");
    private VolumeTable table = new VolumeTable(parts);
    private int generation = 1;

    @BeforeEach
    void meet() {
        assertThat(table.begin(generation)).isFalse();
        table.onMet(peer, "v");
        join();
    }

    private Volume restart() {
        table = new VolumeTable(parts);
        disk.rows(Table.VOLUMES).forEach(table::restore);
        assertThat(table.begin(++generation)).isTrue();
        return table.get("v");
    }

    private boolean isCleared() {
        return isCleared("v");
    }

    private boolean isCleared(String volume) {
        table.review(ns(10 * MINUTE));
        return table.get(volume).isCleared;
    }

    @Test
    void shouldContinueWithoutOneMissingVolume() {
        assertThat(restart().wasRunning).isTrue();
        assertAfter(5 * SECOND, this::isCleared);
        assertThat(restart().wasRunning).isFalse();
    }

    /** It takes longer than that to meet a node over a slow link. */
    @Test
    void shouldWaitForANodeThatAMemberReaches() {
        restart();
        assertThat(isCleared()).isFalse();
        pass(4 * SECOND);
        peers.joining().onNamed(new NodeId("distant"));
        assertAfter(5 * SECOND, this::isCleared);
    }

    /** Its link to this node may be up long after that from this node. */
    @Test
    void shouldWaitForTheGreetingOfAMemberWithTheNameOfTheVolume() {
        table.onMet(TestPeers.add(peers, "b", Rank.SERVER_WITH_DISK), "w");
        restart();
        table.onMet(peer, "v");
        assertAfter(30 * SECOND, () -> isCleared("w"));
    }

    @Test
    void shouldWaitWhileSeveralAreMissingAndWarnOnce() {
        table.onMet(server("b"), "w");
        restart();
        assertAfter(10 * MINUTE, this::isCleared);
        assertThat(effects.events).singleElement().asString().contains("directory of a;");
    }

    @Test
    void shouldNotCountVolumesThatHadLeftAsMissing() {
        table.onDown(table.onMet(server("b"), "w"), 0);
        Volume drained = draining();
        isCleared();
        table.onDown(drained, 0);
        restart();
        assertAfter(5 * SECOND, this::isCleared);
    }

    @Test
    void shouldCountAVolumeAsMissingThatWasDrainingAtAKill() {
        draining();
        isCleared();
        restart();
        assertAfter(10 * MINUTE, this::isCleared);
        restart();
        assertThat(table.get("x").wasRunning).isFalse();
    }

    @Test
    void shouldNotCountARetiringVolumeAsMissing() {
        Volume retiring = draining();
        isCleared();
        retiring.hello = VolumeHello.newBuilder().setRetiring(true).build();
        isCleared();
        restart();
        assertAfter(5 * SECOND, this::isCleared);
    }

    @Test
    void shouldNotCountVolumesAsMissingThatDrainedTogetherWithThisOne() {
        draining();
        peers.onDraining(peer);
        peers.onDraining(SELF);
        isCleared();
        restart();
        assertAfter(5 * SECOND, this::isCleared);
    }

    private Volume draining() {
        NodeId node = server("c");
        Volume volume = table.onMet(node, "x");
        peers.onDraining(node);
        return volume;
    }

    @Test
    void shouldWaitForAVolumeThatOutlastedItsDrain() {
        peers.onDraining(SELF);
        isCleared();
        assertThat(restart().isMerged()).isFalse();
        assertThat(restart().isMerged()).isFalse();
        assertAfter(10 * MINUTE, this::isCleared);
        assertThat(table.get("v").isMerged()).isTrue();
    }

    @Test
    void shouldLearnFromAThirdNodeThatAVolumeRanLater() {
        Volume volume = restart();
        Sighting own =
                Sighting.newBuilder().setProcess("self").setEndedAt(nowNs).build();
        assertBeyond(2 * SECOND, () -> {
            table.compare(List.of(
                    own, Sighting.newBuilder().setVolume("v").setEndedAt(nowNs).build()));

            return volume.row.getAhead();
        });
        table.noteTakeover(
                Sighting.newBuilder().setVolume("v").setAdoptedThrough(7).build());
        assertThat(volume.adoptedThrough).isEqualTo(7);
    }

    @Test
    void shouldTakeANewVolumeUnderAKnownNameForAReplacement() {
        table.onMet(server("b"), "w");
        restart();
        table.onMet(peer, "new");
        assertThat(restart().row.getReplaced()).isTrue();
        assertThat(table.get("w").row.getReplaced()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"59999, true", "60000, false"})
    void shouldMarkAVolumeThatFailsDuringARepair(long afterMs, boolean isStranded) {
        table.onDown(table.onMet(server("b"), "w"), ns(MINUTE));
        pass(afterMs);
        table.onDown(table.get("v"), ns(MINUTE));
        assertThat(restart().row.getStranded()).isEqualTo(isStranded);
        assertThat(table.get("w").row.getStranded()).isFalse();
    }

    @Test
    void shouldSeeAReplacementBeforeTheEndOfTheLastProcess() {
        TestPeers.setLinked(peers, peer, false);
        table.onMet(peer, "new");
        assertThat(table.get("v").row.getReplaced()).isTrue();
    }

    @Test
    void shouldSeeAReplacementThatAppearsWhileTheLastProcessSeemsToRun() {
        table.onMet(peer, "new");
        assertThat(table.get("v").row.getReplaced()).isFalse();

        table.onDown(table.get("v"), 0);

        assertThat(restart().row.getReplaced()).isTrue();
    }
}
