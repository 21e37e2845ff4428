package io.nexusd.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.nexusd.client.ClientBuilder;
import io.nexusd.client.NexusdClient;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The client, its listeners, and with Actuator its health and metrics. */
@AutoConfiguration
@ConditionalOnProperty(name = "nexusd.enabled", matchIfMissing = true)
@EnableConfigurationProperties(NexusdProperties.class)
public class NexusdAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    NexusdClient nexusdClient(NexusdProperties properties, ObjectProvider<NexusdClientCustomizer> customizers) {
        ClientBuilder builder = properties.builder();
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.connect();
    }

    @Bean
    NexusdTemplate nexusdTemplate(NexusdClient client, BeanFactory beans) {
        return new NexusdTemplate(client, new Payloads(beans));
    }

    @Bean(Listeners.BEAN_NAME)
    Listeners nexusdListeners(NexusdClient client, ConfigurableApplicationContext context) {
        return new Listeners(client, context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {
        @Bean
        MeterBinder nexusdMeters(NexusdClient client) {
            return new ClientMeters(client);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Tracer.class)
    static class Tracing {
        @Bean
        NexusdClientCustomizer nexusdTracing(ObjectProvider<Tracer> tracers, ObjectProvider<Propagator> propagators) {
            return new MicrometerContext(tracers, propagators);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnProperty(name = "management.health.nexusd.enabled", matchIfMissing = true)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "nexusdHealthIndicator")
        HealthIndicator nexusdHealthIndicator(NexusdClient client, Listeners listeners) {
            return () -> {
                ClientHealth health = ClientHealth.of(client, listeners);
                return Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnProperty(name = "management.health.nexusd.enabled", matchIfMissing = true)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "nexusdHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator nexusdHealthIndicator(
                NexusdClient client, Listeners listeners) {
            return () -> {
                ClientHealth health = ClientHealth.of(client, listeners);
                return org.springframework.boot.health.contributor.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }
}
