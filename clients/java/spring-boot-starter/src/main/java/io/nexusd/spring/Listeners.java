package io.nexusd.spring;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** The subscriptions of all {@link NexusdListener}s. They begin after all other beans have started, and end before those stop. */
final class Listeners implements SmartLifecycle, DisposableBean, ApplicationListener<ContextClosedEvent> {
    static final String BEAN_NAME = "nexusdListeners";

    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final NexusdClient client;
    private final ConfigurableApplicationContext context;
    private final Payloads payloads;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final Map<String, String> failureByListener = new ConcurrentHashMap<>();
    private volatile boolean isRunning;
    private CompletableFuture<Void> stopped = new CompletableFuture<>();

    Listeners(NexusdClient client, ConfigurableApplicationContext context) {
        this.client = client;
        this.context = context;
        payloads = new Payloads(context);
    }

    @Override
    public synchronized void start() {
        failureByListener.clear();
        for (ListenerMethod listener : find()) {
            try {
                Subscribe options = listener.options(context.getEnvironment()::resolveRequiredPlaceholders);
                subscriptions.add(client.subscribe(options.onEvent(event -> report(listener, event)), listener));
            } catch (RuntimeException e) {
                stop();
                throw new IllegalStateException(
                        "@NexusdListener " + listener.name() + " cannot subscribe: " + e.getMessage(), e);
            }
        }
        isRunning = true;
        if (!subscriptions.isEmpty()) {
            stopBeforeOtherBeans();
            // The threads of the client are daemon threads, so a worker without a web server would end after its start.
            stopped = new CompletableFuture<>();
            Thread keeper = new Thread(stopped::join, "nexusd-keep-alive");
            keeper.setDaemon(false);
            keeper.start();
        }
    }

    /** No phase is later than the default one of other beans. Within a phase, Spring stops a bean after those that depend on it. */
    private void stopBeforeOtherBeans() {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        for (String name : beans.getBeanNamesForType(Lifecycle.class, false, false)) {
            if (!name.equals(BEAN_NAME)) {
                beans.registerDependentBean(BeanFactoryUtils.transformedBeanName(name), BEAN_NAME);
            }
        }
    }

    private List<ListenerMethod> find() {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        List<ListenerMethod> found = new ArrayList<>();
        for (String name : beans.getBeanNamesForType(Object.class)) {
            Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
            // Spring's own classes may refer to libraries that are absent.
            if (type == null
                    || type.getName().startsWith("org.springframework.")
                    || ScopedProxyUtils.isScopedTarget(name)) {
                continue;
            }
            MethodIntrospector.selectMethods(
                            type,
                            (Method method) -> AnnotatedElementUtils.findMergedAnnotation(method, NexusdListener.class))
                    .forEach((method, annotation) ->
                            found.add(new ListenerMethod(beans.getBean(name), method, annotation, payloads)));
        }
        return found;
    }

    private void report(ListenerMethod listener, SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Ended ended) {
            failureByListener.put(listener.name(), ended.failure().getMessage());
            LOG.error("listener ended listener={}", listener.name(), ended.failure());
        } else if (event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped) {
            LOG.warn("messages lost listener={} event={}", listener.name(), event);
        }
        context.publishEvent(event);
    }

    /** The listeners whose subscriptions cannot continue, with the reasons. */
    Map<String, String> failures() {
        return Map.copyOf(failureByListener);
    }

    /** The service leaves the directory before its web server refuses requests. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            client.withdrawAll();
        }
    }

    /** Blocks for up to {@code nexusd.close-timeout}: Spring would stop other beans during an asynchronous stop. */
    @Override
    public void stop() {
        close().toCompletableFuture().join();
    }

    /** A context whose start fails destroys its beans without stopping them. */
    @Override
    public void destroy() {
        stop();
    }

    private synchronized CompletionStage<Void> close() {
        isRunning = false;
        CompletableFuture<?>[] closing = subscriptions.stream()
                .map(each -> each.drainAsync().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        subscriptions.clear();
        CompletableFuture<Void> ended = stopped;
        return CompletableFuture.allOf(closing).whenComplete((done, failure) -> ended.complete(null));
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }
}
