package io.nexusd.sim.load;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a scenario in which the product breaks a promise. The test passes only if the scenario fails in the stated way, so a fix must remove the
 * annotation. With {@code -Dnexusd.sim.known-failures=true}, the failure is reported like any other.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface KnownFailure {
    String PROPERTY = "nexusd.sim.known-failures";

    /** A part of the message of the failure. */
    String value();
}
