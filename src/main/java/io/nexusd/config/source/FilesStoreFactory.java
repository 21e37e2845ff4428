package io.nexusd.config.source;

import io.vertx.config.ConfigStoreOptions;
import io.vertx.config.spi.ConfigStore;
import io.vertx.config.spi.ConfigStoreFactory;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;

/** Gives a {@link FilesStore} to a configuration retriever, which creates its stores by name through a service loader. */
public final class FilesStoreFactory implements ConfigStoreFactory {
    private static final String TYPE = "nexusd-files";
    private static final String STORE = "store";

    public static ConfigStoreOptions optionsFor(FilesStore store) {
        return new ConfigStoreOptions().setType(TYPE).setConfig(new JsonObject().put(STORE, store));
    }

    @Override
    public String name() {
        return TYPE;
    }

    @Override
    public ConfigStore create(Vertx vertx, JsonObject configuration) {
        return (FilesStore) configuration.getValue(STORE);
    }
}
