package io.nexusd.demo;

import java.io.IOException;
import java.util.List;

/** What the demo of jobs needs from the launcher, on which this package must not depend. */
public interface DemoTools {
    /** Starts a daemon in a process that ends with this one. It prints its application port as a line. */
    Process spawn(List<String> flags) throws IOException;

    /** Starts the command line client, with its errors in its output. */
    Process cli(List<String> arguments) throws IOException;
}
