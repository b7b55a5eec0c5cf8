// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import java.io.IOException;

/** An operation on files. */
@FunctionalInterface
public interface FileTask {
    void run() throws IOException;
}
