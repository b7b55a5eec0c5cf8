// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** An action that may throw a checked exception. */
@FunctionalInterface
public interface ThrowingRunnable<E extends Exception> {
    void run() throws E;
}
