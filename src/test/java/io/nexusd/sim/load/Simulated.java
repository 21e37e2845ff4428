package io.nexusd.sim.load;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the tests of a class in the {@link SimLoader}, where they can create a {@code Simulation}. Each test gets a new instance of the class.
 * {@code @BeforeEach} methods run before it, and {@code @AfterEach} methods if it has passed. Parameters are enums or types of the JDK.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(InSimLoader.class)
public @interface Simulated {}
