package io.nexusd.spring;

import io.nexusd.client.Codec;
import io.nexusd.client.MessageHandler;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.util.ReflectionUtils;

/** A method with {@link NexusdListener}, as the options and the handler of a subscription. */
final class ListenerMethod implements MessageHandler {
    private final Object bean;
    private final Method method;
    private final String name;
    private final NexusdListener annotation;
    private final List<Codec.Conversion<ReceivedMessage, Object>> parameters = new ArrayList<>();

    ListenerMethod(Object bean, Method declared, NexusdListener annotation, Payloads payloads) {
        this.bean = bean;
        this.annotation = annotation;
        name = declared.getDeclaringClass().getSimpleName() + "." + declared.getName();
        require(
                declared.getReturnType() == void.class,
                "returns a value, which nobody would use or wait for; make it void");
        require(
                Stream.of(declared.getParameterTypes())
                                .filter(type -> type != ReceivedMessage.class)
                                .count()
                        <= 1,
                "has several parameters for the payload; keep one, and read the rest from a ReceivedMessage");
        require(
                annotation.maxDeliveries() == 0 || annotation.acknowledged(),
                "has maxDeliveries; set acknowledged too");
        require(
                annotation.deadLetterTopic().isEmpty() || annotation.maxDeliveries() > 0,
                "has a deadLetterTopic; set maxDeliveries too");
        // Through the proxy, so that @Transactional and the like apply.
        method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(method);
        for (Type type : declared.getGenericParameterTypes()) {
            if (type.equals(ReceivedMessage.class)) {
                parameters.add(message -> message);
            } else {
                Codec<Object> codec =
                        payloads.codec(GenericTypeResolver.resolveType(type, AopUtils.getTargetClass(bean)));
                parameters.add(message -> codec.decode(message.payload()));
            }
        }
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException("@NexusdListener " + name + " " + problem);
        }
    }

    String name() {
        return name;
    }

    Subscribe options(UnaryOperator<String> placeholders) {
        Subscribe options = Subscribe.to(
                        Stream.of(annotation.value()).map(placeholders).toArray(String[]::new))
                .group(placeholders.apply(annotation.group()))
                .concurrency(annotation.concurrency());
        if (annotation.retained()) {
            options = options.withRetained();
        }
        if (annotation.acknowledged()) {
            options = options.acknowledged();
        }
        if (annotation.maxDeliveries() != 0) {
            options = options.giveUpAfter(annotation.maxDeliveries(), placeholders.apply(annotation.deadLetterTopic()));
        }
        return options;
    }

    @Override
    public void onMessage(ReceivedMessage message) throws Exception {
        Object[] arguments = new Object[parameters.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = parameters.get(i).apply(message);
        }
        try {
            method.invoke(bean, arguments);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getCause());
        }
    }
}
