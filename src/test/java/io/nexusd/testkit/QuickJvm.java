package io.nexusd.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The options for a JVM that runs for seconds. They make it start sooner, and take more resident memory. */
public final class QuickJvm {
    private static final boolean OFFERS_HUGE_PAGES = offersHugePages();

    private QuickJvm() {}

    /** Returns the options, followed by further ones. */
    public static List<String> options(String... more) {
        List<String> options = new ArrayList<>(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        if (OFFERS_HUGE_PAGES) {
            // Page faults are slow in a virtual machine.
            options.add("-XX:+UseTransparentHugePages");
        }
        options.addAll(List.of(more));
        return options;
    }

    /** Other systems reject the option, or warn of it. */
    private static boolean offersHugePages() {
        try {
            return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[madvise]");
        } catch (IOException missing) {
            return false;
        }
    }
}
