package io.nexusd.spring;

import io.nexusd.client.Codec;
import io.nexusd.client.JobOutput;
import io.nexusd.client.MessageHandler;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.UnreadableMessageException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** A method with {@link NexusdListener}, as the options and the handler of a subscription. */
final class ListenerMethod implements MessageHandler {
    private final Object bean;
    private final Method method;
    private final String name;
    private final NexusdListener annotation;
    private final List<Codec.Conversion<ReceivedMessage, Object>> parameters = new ArrayList<>();
    private final Payloads payloads;
    private boolean isNullable;

    ListenerMethod(Object bean, Method declared, NexusdListener annotation, Payloads payloads) {
        this.bean = bean;
        this.annotation = annotation;
        this.payloads = payloads;
        name = declared.getDeclaringClass().getSimpleName() + "." + declared.getName();
        require(
                declared.getReturnType() == void.class
                        || (annotation.acknowledged() && !annotation.group().isEmpty()),
                "returns a value, which only a job can keep; make it void, or set group and acknowledged");
        require(
                !isDeferred(declared.getReturnType()),
                "returns work that nobody would wait for; return the result itself, and set concurrency");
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
                annotation.acknowledged()
                        || (annotation.deadLetterTopic()
                                        + annotation.ackTimeout()
                                        + annotation.timeLimit()
                                        + annotation.autoExtend())
                                .isEmpty(),
                "has a deadLetterTopic, ackTimeout, timeLimit or autoExtend; set acknowledged too");
        require(
                !(annotation.acknowledged() || !annotation.durable().isEmpty())
                        || !(AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                                || AnnotatedElementUtils.hasAnnotation(AopUtils.getTargetClass(bean), Async.class)),
                "is @Async, so its message would be acknowledged before the work is done; remove @Async, and set concurrency");
        // Through the proxy, so that @Transactional and the like apply.
        method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(method);
        for (Parameter parameter : declared.getParameters()) {
            Type type = parameter.getParameterizedType();
            if (type.equals(ReceivedMessage.class)) {
                parameters.add(message -> message);
            } else {
                Codec<Object> codec =
                        payloads.codec(GenericTypeResolver.resolveType(type, AopUtils.getTargetClass(bean)));
                isNullable = Stream.of(
                                parameter.getAnnotations(),
                                parameter.getAnnotatedType().getAnnotations())
                        .flatMap(Stream::of)
                        .anyMatch(mark -> mark.annotationType().getSimpleName().equals("Nullable"));
                parameters.add(message -> message.decode(codec));
            }
        }
    }

    private static boolean isDeferred(Class<?> type) {
        return Stream.of(Future.class, CompletionStage.class, Flow.Publisher.class, Callable.class, Runnable.class)
                        .anyMatch(deferred -> deferred.isAssignableFrom(type))
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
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
                .durable(placeholders.apply(annotation.durable()))
                .sendErrors(annotation.sendErrors())
                .concurrency(annotation.concurrency());
        if (annotation.retained()) {
            options = options.withRetained();
        }
        if (annotation.acknowledged()) {
            options = options.acknowledged();
        }
        options = options.giveUpAfter(annotation.maxDeliveries(), placeholders.apply(annotation.deadLetterTopic()));
        options =
                with(options, placeholders.apply(annotation.ackTimeout()), (before, time) -> before.inFlight(0, time));
        options = with(options, placeholders.apply(annotation.timeLimit()), Subscribe::timeLimit);
        options = with(options, placeholders.apply(annotation.autoExtend()), Subscribe::autoExtend);
        return with(options, placeholders.apply(annotation.awaitInterest()), Subscribe::awaitInterest);
    }

    private Subscribe with(Subscribe options, String duration, BiFunction<Subscribe, Duration, Subscribe> option) {
        if (duration.isEmpty()) {
            return options;
        }
        Duration time = DurationStyle.detectAndParse(duration);
        require(!time.isNegative(), "has the negative time " + duration + "; write one such as 30s");
        return option.apply(options, time);
    }

    @Override
    public void onMessage(ReceivedMessage message) throws Exception {
        Object[] arguments = new Object[parameters.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = parameters.get(i).apply(message);
        }
        try {
            Object result = method.invoke(bean, arguments);
            if (result != null && message.isTracked()) {
                message.setResult(result instanceof JobOutput output ? output : encode(result));
            }
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof NullPointerException
                    && !isNullable
                    && Arrays.asList(arguments).contains(null)) {
                throw new UnreadableMessageException(
                        "the payload of " + message.id() + " is null, on which " + name + " has failed");
            }
            ReflectionUtils.rethrowException(e.getCause());
        }
    }

    /** The failure gives the job up: its work is done, and the result of a further attempt would fail alike. */
    private JobOutput encode(Object result) {
        try {
            return JobOutput.encode(result, payloads.codec(result.getClass()));
        } catch (Exception e) {
            UnreadableMessageException failure = new UnreadableMessageException("the result of " + name + ", a "
                    + result.getClass().getName() + ", cannot be written as JSON; return another type or a JobOutput");
            failure.initCause(e);
            throw failure;
        }
    }
}
