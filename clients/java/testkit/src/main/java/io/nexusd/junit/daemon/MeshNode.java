package io.nexusd.junit.daemon;

import java.util.concurrent.CompletionStage;

/** A daemon in this JVM. The only type that tests and the classes of the daemon share. Thread-safe. */
public interface MeshNode {
    /** The port for applications, on the loopback interface. */
    int appPort();

    /** The port for other nodes, on the loopback interface. */
    int meshPort();

    /** Resets the connections that this daemon has opened to a port, and lets new ones fail. */
    void cut(int port);

    /** Allows connections to all ports again. */
    void heal();

    /** Drains and stops the daemon. */
    CompletionStage<Void> stop();
}
