package io.nexusd.sim.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;

/** Calls the copy of a test method that the {@link SimLoader} has loaded, and adds the events of its simulation to a failure. */
public final class InSimLoader implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> test, ExtensionContext context)
            throws Throwable {
        original.skip();
        Executable scenario = () -> call(
                test.getTargetClass(),
                test.getExecutable().getName(),
                test.getArguments().toArray());
        KnownFailure known = test.getExecutable().getAnnotation(KnownFailure.class);
        if (known == null || Boolean.getBoolean(KnownFailure.PROPERTY)) {
            scenario.execute();
        } else {
            assertThat(assertThrows(AssertionError.class, scenario, "the scenario passes, so remove its @KnownFailure"))
                    .hasMessageContaining(known.value());
        }
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> test, ExtensionContext context)
            throws Throwable {
        interceptTestMethod(original, test, context);
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> method, ExtensionContext context) {
        original.skip();
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> method, ExtensionContext context) {
        original.skip();
    }

    /** Calls a method, whose name is unique in its class, on a new instance of the copy of that class. */
    public static Object call(Class<?> type, String name, Object... arguments) throws Throwable {
        // On a new thread, since thread-local variables of Vert.x would keep the nodes in memory.
        FutureTask<Object> result = new FutureTask<>(() -> callHere(type, name, arguments));
        Thread thread = new Thread(result, "simulation");
        thread.setContextClassLoader(SimLoader.INSTANCE);
        thread.setDaemon(true);
        thread.start();
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    private static Object callHere(Class<?> type, String name, Object[] arguments) throws ReflectiveOperationException {
        Class<?> world = SimLoader.INSTANCE.loadClass("io.nexusd.sim.world.World");
        try {
            Class<?> copy = SimLoader.INSTANCE.loadClass(type.getName());
            Constructor<?> constructor = copy.getDeclaredConstructor();
            constructor.setAccessible(true);
            Method method = Arrays.stream(copy.getDeclaredMethods())
                    .filter(candidate -> candidate.getName().equals(name))
                    .findFirst()
                    .orElseThrow();
            method.setAccessible(true);
            Object instance = constructor.newInstance();
            callAll(BeforeEach.class, instance);
            Object result = method.invoke(instance, copies(method.getParameterTypes(), arguments));
            callAll(AfterEach.class, instance);
            return result;
        } catch (InvocationTargetException e) {
            Object events = world.getMethod("report", String.class).invoke(null, type.getSimpleName() + "." + name);
            throw new AssertionError(e.getCause() + "\n" + events, e.getCause());
        } finally {
            world.getMethod("end").invoke(null);
        }
    }

    private static void callAll(Class<? extends Annotation> phase, Object instance)
            throws ReflectiveOperationException {
        for (Method method : instance.getClass().getDeclaredMethods()) {
            if (method.isAnnotationPresent(phase)) {
                method.setAccessible(true);
                method.invoke(instance);
            }
        }
    }

    private static Object[] copies(Class<?>[] types, Object[] arguments) throws ReflectiveOperationException {
        Object[] copies = arguments.clone();
        for (int i = 0; i < copies.length; i++) {
            if (copies[i] instanceof Enum<?> constant) {
                Method valueOf = types[i].getMethod("valueOf", String.class);
                valueOf.setAccessible(true);
                copies[i] = valueOf.invoke(null, constant.name());
            }
        }
        return copies;
    }
}
