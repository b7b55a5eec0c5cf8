// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import java.util.OptionalLong;
import java.util.concurrent.Executor;

/** The last measurement of the free disk space. Thread-safe. */
public interface FreeSpace {
    /** Never waits for the disk. */
    OptionalLong bytes();

    /** Queues a new measurement, unless another node does the measuring. */
    default void refresh(Executor diskThread) {}
}
