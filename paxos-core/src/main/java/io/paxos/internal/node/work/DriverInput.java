// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.driver.Driver;

/** A call to the driver that waits for the next iteration. */
@FunctionalInterface
public interface DriverInput {
    void applyTo(Driver driver);
}
