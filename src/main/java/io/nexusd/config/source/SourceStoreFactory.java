package io.nexusd.config.source;

import io.vertx.config.ConfigStoreOptions;
import io.vertx.config.spi.ConfigStore;
import io.vertx.config.spi.ConfigStoreFactory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Shareable;
import java.util.function.Supplier;

/** Gives the stores of a {@link ConfigStores} to its retriever, which creates stores by name through a service loader. */
public final class SourceStoreFactory implements ConfigStoreFactory {
    private static final String TYPE = "nexusd-source";
    private static final String STORE = "store";

    /** Shareable, so that options can hold it. */
    private record Store(String section, Supplier<Future<JsonObject>> content) implements ConfigStore, Shareable {
        @Override
        public Future<Buffer> get() {
            return content.get().map(json -> JsonObject.of(section, json).toBuffer());
        }

        @Override
        public Future<Void> close() {
            return Future.succeededFuture();
        }

        /** The retriever names a logger after it. */
        @Override
        public String toString() {
            return section;
        }
    }

    /** Returns the options of a store whose content is one section of the retrieved configuration. */
    static ConfigStoreOptions store(String section, Supplier<Future<JsonObject>> content) {
        return new ConfigStoreOptions().setType(TYPE).setConfig(JsonObject.of(STORE, new Store(section, content)));
    }

    @Override
    public String name() {
        return TYPE;
    }

    @Override
    public ConfigStore create(Vertx vertx, JsonObject configuration) {
        return (ConfigStore) configuration.getValue(STORE);
    }
}
