package io.nexusd.core.jobs.format1;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The greetings between volumes, and the wait for those that may have run jobs of this directory. */
class VolumesTest extends Format1Fixture {
    private void startWithJob(StoredVolume.Builder own, StoredVolume.Builder... others) {
        writeVolumes(own, others);
        writeJob(Table.SPILLED_JOBS, GROUP, 1);
        start();
    }

    private boolean migrates() {
        run();
        return !owned().isEmpty();
    }

    private static VolumeHello.Builder stranger(String volume) {
        return hello(volume).setKnowsYou(false);
    }

    @Test
    void shouldKeepThatIdAfterTheMigration() {
        startWithJob(ownVolume());
        run();

        Format1Fixture next = restart();

        assertThat(next.hellosTo(next.meet("b1", stranger("vb"))))
                .containsExactly(hello(OWN_VOLUME).build());
    }

    @Test
    void shouldGreetUnderANewIdIfAnotherReleaseHasUsedTheDirectorySince() {
        startWithJob(ownVolume().setGeneration(GENERATION - 1).setWorkers(3), volume("vb", "b"));

        assertThat(migrates()).isTrue();
        assertThat(hellosTo(diskServer("b1")))
                .containsExactly(stranger(DIRECTORY).setRestored(true).build());
        assertThat(disk.rows(Table.VOLUMES)).extracting(Row::key).containsExactly("vb");
    }

    @Test
    void shouldGreetTheMembersThatHaveJoinedWhileItReadTheDirectory() {
        writeVolumes(ownVolume(), volume("vb", "b"));
        NodeId server = meet("b1", hello("vb"));
        assertThat(hellosTo(server)).isEmpty();

        start();

        assertThat(hellosTo(server)).containsExactly(stranger(OWN_VOLUME).build());
    }

    @Test
    void shouldGreetOnlyServersThatStoreReplicas() {
        startWithJob(ownVolume(), volume("vb", "b"));

        assertThat(hellosTo(member("b1", Rank.SERVER))).isEmpty();
        assertThat(hellosTo(member("c1", Rank.SIDECAR))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "SIDECAR"})
    void shouldGreetNobodyWithoutADisk(Rank rank) {
        become(rank);
        start();

        assertThat(hellosTo(meet("b1", hello("vb")))).isEmpty();
    }

    @Test
    void shouldGreetACurrentServerOnlyIfEitherHasRowsAboutVolumes() {
        start();
        meet("c1", hello("vc"));
        NodeId server = diskServer("b1");
        assertThat(hellosTo(server)).isEmpty();

        greet(server, stranger("vb"));
        assertThat(hellosTo(server)).containsExactly(hello(DIRECTORY).build());
        older.onReset(server);
        assertThat(hellosTo(server)).containsExactly(hello(DIRECTORY).build());
    }

    @Test
    void shouldGreetACurrentServerThatMayHaveAKnownVolume() {
        startWithJob(ownVolume(), volume("vb", "b"));

        assertThat(hellosTo(diskServer("b1")))
                .containsExactly(stranger(OWN_VOLUME).build());
    }

    @Test
    void shouldRepeatAGreetingOnlyForAServerThatLacksIt() {
        start();
        NodeId server = meet("b1", hello("vb"));
        assertThat(hellosTo(server)).extracting(VolumeHello::getKnowsYou).containsExactly(true);

        greet(server, hello("vb"));
        assertThat(hellosTo(server)).isEmpty();
        greet(server, stranger("vb"));
        assertThat(hellosTo(server)).containsExactly(hello(DIRECTORY).build());
    }

    @Test
    void shouldIgnoreACloneOfItsOwnVolume() {
        startWithJob(ownVolume());

        assertThat(hellosTo(meet("b1", hello(OWN_VOLUME)))).isEmpty();
    }

    @Test
    void shouldAnnounceARetirementAndAFailingDisk() {
        startWithJob(ownVolume());
        NodeId server = meet("b1", hello("vb"));
        hellosTo(server);

        peers.onRetiring();
        disk.setFailing(true);
        tick();

        assertThat(hellosTo(server))
                .containsExactly(
                        hello(OWN_VOLUME).setRetiring(true).setFailing(true).build());
    }

    @Test
    void shouldCallOldReplicasObsoleteOnlyWhenItsJobsAreOnASecondDisk() {
        startWithJob(ownVolume());
        NodeId server = meet("b1", hello("vb"));
        tick();
        tick();
        assertThat(hellosTo(server)).noneMatch(VolumeHello::getReplicated);

        standby.join(Rank.SERVER_WITH_DISK);
        run();
        tick();
        assertThat(hellosTo(server))
                .containsExactly(hello(OWN_VOLUME).setReplicated(true).build());
    }

    @Test
    void shouldReportTheWorkersOfTheLastProcessUntilItIsMigrated() {
        startWithJob(ownVolume().setWorkers(3));
        assertThat(older.workers()).isEqualTo(3);
        run();

        assertThat(restart().older.workers()).isZero();
    }

    @Test
    void shouldWaitAMinuteForAServerThatWasKilledWithThisOne() {
        startWithJob(ownVolume(), volume("vb", "b"));

        assertAfter(MINUTE, this::migrates);
    }

    @Test
    void shouldWaitAMinuteForAServerThatWasDraining() {
        startWithJob(ownVolume(), ended(volume("vb", "b"), SECOND).setDraining(true));

        assertAfter(MINUTE, this::migrates);
    }

    @Test
    void shouldWaitLongerForAServerThatHasRunAfterThisOne() {
        startWithJob(ownVolume(), ended(volume("vb", "b"), SECOND).setAhead(true));

        assertAfter(rules.holderWaitMs, this::migrates);
    }

    @Test
    void shouldWaitLongerForAServerThatWasRunningWhenThisOneDrained() {
        startWithJob(ended(ownVolume(), SECOND), volume("vb", "b"));

        assertAfter(rules.holderWaitMs, this::migrates);
    }

    @Test
    void shouldWaitLongerForTwoServers() {
        startWithJob(ownVolume(), volume("vb", "b"), volume("vc", "c"));

        assertAfter(rules.holderWaitMs, this::migrates);
    }

    @Test
    void shouldNeverWaitLongerThanTheOperatorAllows() {
        rules.holderWaitMs = 2 * SECOND;
        startWithJob(ownVolume(), volume("vb", "b"));

        assertAfter(2 * SECOND, this::migrates);
        assertThat(effects.events).isEmpty();
    }

    @Test
    void shouldNotWaitForServersThatEndedEarlierOrWereReplaced() {
        startWithJob(
                ownVolume(), ended(volume("vb", "b"), SECOND), volume("vc", "c").setReplaced(true));

        assertThat(migrates()).isTrue();
    }

    @Test
    void shouldNameTheAwaitedServersOnceAfterFiveSeconds() {
        startWithJob(ownVolume(), volume("vb", "b"), volume("vc", "c"));

        assertAfter(5 * SECOND, () -> !migrates() && !effects.events.isEmpty());
        runAfter(SECOND);

        assertThat(effects.events).singleElement().asString().contains("of b and c;", "jobs.holder-wait-ms");
        assertThat(older.away()).containsExactly("self", "b", "c");
        assertThat(older.advance()).as("asks for a timer").isTrue();
    }

    @Test
    void shouldStopNamingAServerWhenTheWaitIsOver() {
        startWithJob(ownVolume(), volume("vb", "b"));
        pass(MINUTE);
        older.advance();

        assertThat(older.away()).containsExactly("self");
    }

    @Test
    void shouldGoOnWhenTheAwaitedServerKnowsThisVolume() {
        startWithJob(ownVolume(), volume("vb", "b"));

        NodeId server = meet("b1", stranger("vb"));
        assertThat(migrates()).isFalse();
        greet(server, hello("vb"));
        assertThat(migrates()).isTrue();
    }

    @Test
    void shouldNotWaitAgainForAServerThatHasAnsweredAndLeft() {
        startWithJob(ownVolume(), volume("vb", "b"));

        remove(meet("b1", hello("vb")));

        assertThat(migrates()).isTrue();
    }

    @Test
    void shouldGoOnWhenTheAwaitedServerHasANewDirectory() {
        startWithJob(ownVolume(), volume("vb", "b"));

        meet("c1", hello("vc"));
        assertThat(migrates()).isFalse();
        meet("b1", hello("new"));
        assertThat(migrates()).isTrue();
    }

    @Test
    void shouldWaitHalfAMinuteForTheGreetingOfAMember() {
        startWithJob(ownVolume(), ended(volume("vb", "b"), SECOND));
        diskServer("c1");

        assertAfter(30 * SECOND, this::migrates);
    }

    @Test
    void shouldNotWaitForTheGreetingOfAMemberThatHasLeft() {
        startWithJob(ownVolume(), ended(volume("vb", "b"), SECOND));

        remove(diskServer("c1"));

        assertThat(migrates()).isTrue();
    }

    @Test
    void shouldDecideOnNoIdWhileAServerWithLaterOnesIsAwaited() {
        startWithJob(ownVolume(), volume("vb", "b"));

        assertAfter(rules.holderWaitMs, () -> !older.awaitsIds(holders.claim("w")));
    }

    @Test
    void shouldDecideOnIdsWhenThatServerIsBack() {
        startWithJob(ownVolume(), volume("vb", "b"));

        meet("b1", hello("vb"));

        assertThat(older.awaitsIds(holders.claim("w"))).isFalse();
    }

    @Test
    void shouldForgetAVolumeWhenNeitherNeedsTheOther() {
        writeVolumes(ownVolume(), volume("vb", "b"));
        start();
        NodeId server = diskServer("b1");
        greet(server, hello("vb"));
        run();
        tick();
        assertThat(disk.rows(Table.VOLUMES)).extracting(Row::key).contains("vb");

        greet(server, hello("vb").setReplicated(true));
        run();
        tick();
        assertThat(disk.rows(Table.VOLUMES)).extracting(Row::key).containsExactly("");

        int writes = disk.writes;
        tick();
        assertThat(disk.writes).isEqualTo(writes);
        assertThat(hellosTo(server))
                .last()
                .isEqualTo(hello(OWN_VOLUME).setReplicated(true).build());
    }

    @Test
    void shouldRememberAVolumeThatMayHaveTheOnlyReplicas() {
        startWithJob(ownVolume(), volume("vb", "b"));
        greet(diskServer("b1"), hello("vb").setReplicated(true));
        run();
        tick();

        assertThat(disk.rows(Table.VOLUMES)).extracting(Row::key).contains("vb");
    }
}
