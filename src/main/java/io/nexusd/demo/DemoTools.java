package io.nexusd.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** What the demo of jobs needs from the launcher, on which this package must not depend. */
public interface DemoTools {
    /** Starts a daemon in a process that ends with this one. It prints its application port as a line. */
    Process spawn(List<String> flags) throws IOException;

    /** Runs the command line client, and returns its exit code. */
    int cli(List<String> arguments, PrintStream output);
}
