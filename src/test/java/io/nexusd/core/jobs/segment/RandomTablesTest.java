package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.segment.Parts.A;
import static io.nexusd.core.jobs.segment.Parts.B;
import static io.nexusd.core.jobs.segment.Parts.STORES;
import static io.nexusd.core.jobs.segment.Parts.merged;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.Seeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Three tables exchange the messages of one segment in any order, while one disk goes back in time. Unlike the Spin model, this runs the
 * real classes with many jobs, and also checks that the copies are complete in the end.
 */
class RandomTablesTest {
    private static final SegmentId ID = new SegmentId("group", "process", 0);
    private static final Assignment FIRST = new Assignment(0, A, List.of(B));
    private static final int STEPS = 400;

    @Test
    void shouldLoseNoConfirmedJobToOneFaultyDiskAndEndWithTwoCopies() {
        long releases = Seeds.of(500).map(seed -> new Run(seed).run()).sum();

        assertThat(releases).as("the deletions that were put to the test").isPositive();
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final StoreId faulty;
        private final Map<StoreId, SegmentTable> tables = new HashMap<>();
        private final List<Segment> snapshots = new ArrayList<>(List.of(new Segment(FIRST)));

        /** Each message stays here, and can arrive any number of times. */
        private final List<Runnable> network = new ArrayList<>();

        private final BitSet confirmed = new BitSet();
        private final BitSet done = new BitSet();
        private int admitted;
        private long releases;

        Run(long seed) {
            this.seed = seed;
            random = Seeds.random(seed);
            faulty = anyStore();
            STORES.forEach(store -> restart(store, new Segment(FIRST)));
        }

        long run() {
            for (int step = 0; step < STEPS; step++) {
                step(anyStore(), step);
                confirmed.stream()
                        .forEach(job -> assertThat(STORES)
                                .as("seed %d: the good disks with job %d", seed, job)
                                .anyMatch(store -> !store.equals(faulty)
                                        && copy(store).digest().has(job)));
            }
            checkRepair();
            return releases;
        }

        private void step(StoreId store, int step) {
            SegmentTable table = tables.get(store);
            Segment change = new Segment(copy(store).assignment());
            switch (random.nextInt(20)) {
                case 0, 1 -> {
                    if (store.equals(change.assignment().owner())) {
                        change.add(admitted, Parts.body(admitted));
                        admitted++;
                    }
                }
                case 2 ->
                    copy(store).bodies().keySet().stream().findFirst().ifPresent(job -> {
                        if (random.nextBoolean()) {
                            change.update(
                                    job, Parts.status(copy(store).revision(job).next(step)));
                        } else if (store.equals(change.assignment().owner())) {
                            change.end(job);
                            done.set(job);
                        }
                    });
                case 3 -> {
                    if (random.nextInt(3) == 0) {
                        change.merge(new Segment(
                                Parts.assignment(random, change.assignment().epoch() + 1)));
                    }
                }
                case 4 -> {
                    snapshots.add(merged(copy(faulty)));
                    if (random.nextInt(4) == 0) {
                        restart(faulty, snapshots.get(random.nextInt(snapshots.size())));
                    }
                }
                case 5, 6, 7, 8, 9, 10 -> send(store, anyStore());
                default -> deliver();
            }
            tables.get(store).merge(ID, change);
            releases += table.release(ID) ? 1 : 0;
            for (int job = 0; job < admitted; job++) {
                confirmed.set(job, confirmed.get(job) || table.copies(ID, job) >= 2);
            }
        }

        private void send(StoreId from, StoreId to) {
            Segment part = merged(copy(from));
            Digest digest = part.digest();
            network.add(() -> tables.get(to).merge(ID, random.nextInt(5) == 0 ? part.head() : part));
            network.add(() -> tables.get(to).onStored(ID, from, digest));
        }

        /** Most messages are recent ones. */
        private void deliver() {
            if (!network.isEmpty()) {
                int age = random.nextInt(random.nextInt(4) == 0 ? network.size() : Math.min(6, network.size()));
                network.get(network.size() - 1 - age).run();
            }
        }

        /** After a last assignment and three rounds of digests, the two assigned stores have each open job, and the third has none. */
        private void checkRepair() {
            Assignment last = new Assignment(STEPS, A, List.of(B));
            tables.get(A).merge(ID, new Segment(last));
            for (int round = 0; round < 3; round++) {
                STORES.forEach(from -> STORES.forEach(to -> {
                    copy(from)
                            .missingFrom(copy(to).digest())
                            .ifPresent(part -> tables.get(to).merge(ID, part));
                    tables.get(from).onStored(ID, to, copy(to).digest());
                    tables.get(from).release(ID);
                }));
            }
            assertThat(copy(A)).as("seed %d", seed).isEqualTo(copy(B));
            assertThat(copy(Parts.C)).as("seed %d", seed).isEqualTo(copy(A).head());
            confirmed.andNot(done);
            assertThat(copy(A).bodies().keySet())
                    .as("seed %d", seed)
                    .containsAll(confirmed.stream().boxed().toList());
        }

        private void restart(StoreId store, Segment disk) {
            SegmentTable table = new SegmentTable(store);
            table.restore(ID, merged(disk));
            tables.put(store, table);
        }

        private Segment copy(StoreId store) {
            return tables.get(store).open().get(ID);
        }

        private StoreId anyStore() {
            return STORES.get(random.nextInt(STORES.size()));
        }
    }
}
