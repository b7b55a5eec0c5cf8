// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** A computation that may throw a checked exception. */
@FunctionalInterface
public interface ThrowingSupplier<T, E extends Exception> {
    T get() throws E;
}
