package io.nexusd.fuzz;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The entry points by which Jazzer runs the {@link FuzzTarget} that the property {@code nexusd.fuzz.target} names. */
public final class Campaign {
    private static FuzzTarget target;

    private Campaign() {}

    /** Writes the known inputs to the directory {@code nexusd.fuzz.corpus}, which libFuzzer reads afterwards. */
    public static void fuzzerInitialize() throws Exception {
        var constructor = Class.forName(System.getProperty("nexusd.fuzz.target"))
                .asSubclass(FuzzTarget.class)
                .getDeclaredConstructor();
        constructor.setAccessible(true);
        target = constructor.newInstance();
        List<byte[]> inputs = target.corpus();
        // Classes are instrumented as they are loaded, which should not use up the time of the campaign.
        target.check(inputs.get(0));
        for (int i = 0; i < inputs.size(); i++) {
            Files.write(Path.of(System.getProperty("nexusd.fuzz.corpus"), "known-" + i), inputs.get(i));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        target.check(input);
    }
}
