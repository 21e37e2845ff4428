package io.nexusd.spring;

import io.nexusd.client.ClientBuilder;

/** A bean that sets further options of the client, after the properties. */
@FunctionalInterface
public interface NexusdClientCustomizer {
    /** Changes the builder before it connects. */
    void customize(ClientBuilder builder);
}
