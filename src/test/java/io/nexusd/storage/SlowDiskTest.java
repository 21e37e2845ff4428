package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowDiskTest {
    private final SlowDisk disk = new SlowDisk();
    private long nowMs = -5000;
    private int probes;

    /** Lets seconds without commits pass, in which each sync takes the same time. */
    private void idle(int seconds, long syncMs) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1000;
            if (disk.wantsProbe(nowMs)) {
                probes++;
                disk.onProbe(syncMs, nowMs);
            }
        }
    }

    private void slowDown() {
        disk.onCommit(1000);
        idle(1, 1000);
        assertThat(disk.isSlow()).isTrue();
    }

    private int secondsToRecover() {
        int seconds = 0;
        for (; disk.isSlow() && seconds < 1000; seconds++) {
            idle(1, 3);
        }
        return seconds;
    }

    @Test
    void shouldNotProbeADiskWhoseCommitsAreFast() {
        disk.onCommit(499);
        idle(60, 1000);

        assertThat(probes).isZero();
        assertThat(disk.isSlow()).isFalse();
    }

    @Test
    void shouldNotBlameTheDiskForLongCommitsWhileItsSyncsAreFast() {
        for (int i = 0; i < 20; i++) {
            disk.onCommit(4000);
            assertThat(disk.isSlow()).isFalse();
            idle(2, 499);
        }

        assertThat(probes).isEqualTo(20);
        assertThat(disk.isSlow()).isFalse();
    }

    @Test
    void shouldNeedTwoSlowSyncsAndRecoverWithoutCommits() {
        assertThat(disk.syncsToProbe()).isEqualTo(2);
        slowDown();

        assertThat(disk.syncsToProbe()).isOne();
        assertThat(secondsToRecover()).isEqualTo(15);
    }

    @Test
    void shouldStaySlowWhileOnlySomeSyncsAreFast() {
        slowDown();
        for (int i = 0; i < 20; i++) {
            idle(9, 3);
            assertThat(disk.isSlow()).isTrue();
            idle(3, 250);
        }
    }

    @Test
    void shouldWaitLongerAfterEachRelapseAndForgetOldOnes() {
        for (int seconds : new int[] {15, 24, 45, 84, 165, 324, 324}) {
            slowDown();
            assertThat(secondsToRecover()).isEqualTo(seconds);
        }
        idle(600, 3);

        slowDown();
        assertThat(secondsToRecover()).isEqualTo(15);
    }

    @Test
    void shouldConcludeNothingFromAFailedProbe() {
        disk.onCommit(1000);
        disk.onFailedProbe(nowMs);
        assertThat(disk.isSlow()).isFalse();
        assertThat(disk.wantsProbe(nowMs)).isFalse();

        slowDown();
        idle(12, 3);
        disk.onFailedProbe(nowMs);
        assertThat(secondsToRecover()).isEqualTo(15);
    }
}
