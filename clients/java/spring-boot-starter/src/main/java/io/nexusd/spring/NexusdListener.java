package io.nexusd.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Subscribes a method of a singleton bean while the application runs. The method returns {@code void}, or in an acknowledged group
 * the result of a tracked job, which is encoded like a payload. It may take a {@link
 * io.nexusd.client.ReceivedMessage}, and the payload as a {@code String}, a {@code byte[]} or any type that is read from JSON. Texts in
 * this annotation may contain property placeholders.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface NexusdListener {
    /** The topic filters. */
    String[] value();

    /** The group whose members share the messages; empty if every listener gets all. */
    String group() default "";

    /** The number of messages for which the method may run at a time. Only 1 keeps their order. */
    int concurrency() default 1;

    /** Whether the retained messages come first. */
    boolean retained() default false;

    /** Whether a message is delivered again until the method returns without an exception. */
    boolean acknowledged() default false;

    /** The deliveries after which an acknowledged listener gives a message up; 0 for no limit. */
    int maxDeliveries() default 0;

    /** The topic of messages that were given up: after {@link #maxDeliveries}, or because they are no valid JSON. */
    String deadLetterTopic() default "";

    /** The lease, which the client renews while the method runs; empty for 30 s. If it is set, it is also the default of {@link #timeLimit}. */
    String ackTimeout() default "";

    /** The time after which the method is interrupted and its attempt fails, such as {@code 5m}; empty for an hour, after which the job is kept as failed. */
    String timeLimit() default "";

    /** Makes the time limit at least this time and one lease; empty for no effect. */
    String autoExtend() default "";

    /** The longest wait at the start until all nodes know the subscription; empty for a second. */
    String awaitInterest() default "";

    /** The name under which a later process continues this subscription on any node, see {@link io.nexusd.client.Subscribe#durable}; empty for none. */
    String durable() default "";

    /** Whether the exception of the method is sent with its rejection. Operators and readers of dead letters see it. */
    boolean sendErrors() default true;
}
