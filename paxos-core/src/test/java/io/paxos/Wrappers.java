// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Map;

/** Wraps and fakes the library's interfaces, as an application can. */
public final class Wrappers {
    private Wrappers() {}

    /** Returns a wrapper that adds the name of each called method to {@code calls}, and forwards the call. */
    public static <T> T recording(Class<T> type, T target, Collection<String> calls) {
        return proxy(type, (proxy, method, arguments) -> {
            calls.add(method.getName());
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        });
    }

    /** Returns a fake whose methods return the value with their name, or else null. */
    public static <T> T fake(Class<T> type, Map<String, Object> results) {
        return proxy(type, (proxy, method, arguments) -> results.get(method.getName()));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
