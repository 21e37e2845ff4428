package io.nexusd.demo;

import io.nexusd.client.ClientBuilder;
import java.util.List;

/** The certificates and access rules of a demo with TLS. Implemented by the launcher, on which this package must not depend. */
public interface DemoSecurity {
    /** Returns the flags by which a node uses its certificate and the access rules. */
    List<String> flags(String node);

    /** Returns the options of a client with the certificate of an application. */
    ClientBuilder application(String name, String... addresses);

    /** Replaces the certificates of all nodes. Blocks. */
    void renewNodes();
}
