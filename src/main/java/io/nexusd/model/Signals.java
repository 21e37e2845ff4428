package io.nexusd.model;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Handles signals of the operating system. The only API for it is {@code sun.misc.Signal}, which the module jdk.unsupported exports for
 * this purpose. It is called by reflection, because no option of the compiler turns off the warnings about it.
 */
public final class Signals {
    private Signals() {}

    /**
     * Runs an action for each signal of a name, on a new thread.
     *
     * @param name without SIG, such as {@code TERM}
     */
    public static void handle(String name, Runnable action) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(action, arguments);
            }
            action.run();
            return null;
        };
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, handlerType)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            Proxy.newProxyInstance(
                                    Signals.class.getClassLoader(), new Class<?>[] {handlerType}, handler));
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    "SIG" + name + " cannot be handled; start the JVM without -Xrs", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("signals cannot be handled; use a JVM with the module jdk.unsupported", e);
        }
    }
}
