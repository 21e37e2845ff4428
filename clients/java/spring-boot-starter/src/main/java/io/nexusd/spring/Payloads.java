package io.nexusd.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexusd.client.Codec;
import java.lang.reflect.Type;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/** Chooses the codec for a type. JSON uses the mapper bean of the application, or else a mapper of the Jackson that it has. */
final class Payloads {
    private static final String JSON = "application/json";

    private final Supplier<Function<Type, Codec<Object>>> json;

    Payloads(BeanFactory beans) {
        json = SingletonSupplier.of(() -> findJson(beans));
    }

    Codec<Object> codec(Type type) {
        if (type.equals(String.class)) {
            return untyped(Codec.text(), String.class);
        }
        return type.equals(byte[].class)
                ? untyped(Codec.bytes(), byte[].class)
                : json.get().apply(type);
    }

    private static <T> Codec<Object> untyped(Codec<T> codec, Class<T> type) {
        return Codec.of(codec.contentType(), value -> codec.encode(type.cast(value)), codec::decode);
    }

    private static Function<Type, Codec<Object>> findJson(BeanFactory beans) {
        ClassLoader loader = Payloads.class.getClassLoader();
        boolean has2 = ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader);
        boolean has3 = ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", loader);
        if (has3 && (!has2 || Jackson3.hasBean(beans))) {
            return Jackson3.codecs(beans);
        }
        if (has2) {
            return Jackson2.codecs(beans);
        }
        throw new IllegalStateException(
                "JSON payloads need Jackson; add spring-boot-starter-json, or use String or byte[]");
    }

    /** Loaded only where Jackson 2 is present. */
    private static final class Jackson2 {
        static Function<Type, Codec<Object>> codecs(BeanFactory beans) {
            ObjectMapper mapper = beans.getBeanProvider(ObjectMapper.class)
                    .getIfAvailable(() -> new ObjectMapper()
                            .findAndRegisterModules()
                            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
            return type -> Codec.of(
                    JSON, mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, mapper.constructType(type)));
        }
    }

    /** Loaded only where Jackson 3 is present. */
    private static final class Jackson3 {
        static boolean hasBean(BeanFactory beans) {
            return beans.getBeanProvider(JsonMapper.class).getIfAvailable() != null;
        }

        static Function<Type, Codec<Object>> codecs(BeanFactory beans) {
            JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfAvailable(JsonMapper::shared);
            return type -> Codec.of(
                    JSON, mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, mapper.constructType(type)));
        }
    }
}
