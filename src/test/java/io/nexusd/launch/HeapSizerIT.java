package io.nexusd.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShellCommand;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each case has a JVM of its own, since collectors and their options cannot change. */
class HeapSizerIT {
    /** G1 as the choice of the JVM, with an initial heap of 512 MiB. */
    private static final String LARGE_HOST = "-XX:+AlwaysActAsServerClassMachine -XX:MaxRAM=32g";

    private record Sizes(long firstMib, long loadedMib, long idleMib, long collectionsToShrink) {}

    /** Prints the MiB of the heap after the first adjustments, after much garbage, and when idle; then the full collections of that last step. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            Optional<HeapSizer> sizer = HeapSizer.ofThisJvm();
            sizer.ifPresent(found -> found.start(() -> {}));
            for (int i = 0; i < 3; i++) {
                if (Boolean.getBoolean("collectsAtStart")) {
                    System.gc();
                }
                sizer.ifPresent(HeapSizer::adjust);
            }
            long firstMib = Runtime.getRuntime().totalMemory() >> 20;
            Object[] recent = new Object[16];
            byte[] kept = new byte[6 << 20];
            try {
                for (int i = 0; i < 4_000; i++) {
                    recent[i % recent.length] = new byte[64 * 1024];
                    sizer.ifPresent(HeapSizer::adjust);
                }
            } finally {
                Reference.reachabilityFence(kept);
            }
            long loadedMib = Runtime.getRuntime().totalMemory() >> 20;
            long before = fullCollections();
            sizer.ifPresent(HeapSizer::shrink);
            long idleMib = Runtime.getRuntime().totalMemory() >> 20;
            System.out.println(firstMib + " " + loadedMib + " " + idleMib + " " + (fullCollections() - before));
        }
    }

    /** Prints whether the sizer collects after the old generation has gained 0, 64, 12 and 12 MiB, of which only the 64 stay in use. */
    static final class Promotions {
        private static final List<byte[]> KEPT = new ArrayList<>();

        private Promotions() {}

        public static void main(String[] args) {
            HeapSizer sizer = HeapSizer.ofThisJvm().orElseThrow();
            for (int mib : new int[] {0, 64, 12, 12}) {
                KEPT.add(new byte[mib << 20]);
                KEPT.removeIf(array -> array.length < 64 << 20);
                long before = fullCollections();
                sizer.collectPromoted();
                System.out.println(fullCollections() - before);
            }
        }
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("MarkSweepCompact"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Prints the MiB of the heap after 600 MiB have passed through a queue of 64 MiB, so that each array was promoted. */
    static final class Flood {
        private Flood() {}

        public static void main(String[] args) {
            HeapSizer sizer = HeapSizer.ofThisJvm().orElseThrow();
            sizer.start(() -> {});
            byte[][] queue = new byte[256][];
            for (int i = 0; i < 2400; i++) {
                queue[i % queue.length] = new byte[256 * 1024];
                sizer.adjust();
            }
            System.out.println(Runtime.getRuntime().totalMemory() >> 20);
        }
    }

    @Test
    @LongRun
    void shouldNotFillTheHeapWithPromotedGarbage() {
        assertThat(Long.parseLong(output("-XX:+UseSerialGC -Xms24m -Xmx2g", Flood.class)))
                .isLessThan(450);
    }

    @Test
    void shouldCollectAnOldGenerationThatHasGrownByAQuarter() {
        // Each array exceeds the young generation, and the old one has room for all.
        assertThat(output("-XX:+UseSerialGC -Xms256m -Xmx256m -Xmn8m", Promotions.class)
                        .lines())
                .containsExactly("0", "1", "0", "1");
    }

    @Test
    void shouldGrowASerialHeapUnderLoadAndShrinkItWhenIdle() {
        Sizes sizes = run("-XX:+UseSerialGC -Xms24m -Xmx1g");

        assertThat(sizes.loadedMib()).isBetween(100L, 220L);
        assertThat(sizes.idleMib()).isLessThan(48);
    }

    @Test
    void shouldShrinkInOneCollectionWithTheOptionOfTheStartScript() {
        Sizes sizes = run("-XX:+UseSerialGC -Xms24m -Xmx1g -XX:-ShrinkHeapInSteps");

        assertThat(sizes.idleMib()).isLessThan(48);
        assertThat(sizes.collectionsToShrink()).isOne();
    }

    @Test
    void shouldNotTakeTheCollectionsOfAStartForLoad() {
        assertThat(run("-XX:+UseSerialGC -Xms24m -Xmx1g -DcollectsAtStart=true").firstMib())
                .isLessThan(48);
    }

    @Test
    void shouldShrinkTheHeapThatG1TakesOnALargeHost() {
        assertThat(run(LARGE_HOST).firstMib()).isLessThan(220);
    }

    @Test
    void shouldLeaveTheSizesOfTheOperator() {
        assertThat(run("-XX:+UseSerialGC -Xms24m -Xmx1g -XX:MaxHeapFreeRatio=60")
                        .loadedMib())
                .isLessThan(48);
        assertThat(run(LARGE_HOST + " -Xmx1g").firstMib()).isGreaterThanOrEqualTo(512);
    }

    private static Sizes run(String options) {
        List<Long> figures = Stream.of(output(options, Program.class).split(" ", -1))
                .map(Long::valueOf)
                .toList();
        return new Sizes(figures.get(0), figures.get(1), figures.get(2), figures.get(3));
    }

    private static String output(String options, Class<?> program) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options.split(" ", -1)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        return ShellCommand.output(command).strip();
    }
}
