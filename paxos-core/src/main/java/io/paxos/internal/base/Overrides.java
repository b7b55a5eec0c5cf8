// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** Finds out whether an application's class replaces a default method. */
public final class Overrides {
    private Overrides() {}

    /** Returns false only if a call of the method certainly runs the default implementation of the interface. */
    public static <T> boolean mayOverride(T instance, Class<T> declaring, String method, Class<?>... parameters) {
        try {
            return instance.getClass().getMethod(method, parameters).getDeclaringClass() != declaring;
        } catch (NoSuchMethodException | LinkageError | SecurityException unknown) {
            return true; // For example, another public method names a class of an absent optional dependency.
        }
    }
}
