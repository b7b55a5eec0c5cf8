// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

/**
 * A granted lock.
 *
 * @param name the name of the lock
 * @param token send it with every action under the lock
 * @param endNanos the estimated end by {@link System#nanoTime}, counted from before the request. A paused process can
 *     still act after it, so only the token is safe
 */
public record Lease(String name, FencingToken token, long endNanos) {

    /** Returns whether the lease is still valid according to this process's clock. */
    public boolean seemsInForce() {
        return System.nanoTime() - endNanos < 0;
    }
}
