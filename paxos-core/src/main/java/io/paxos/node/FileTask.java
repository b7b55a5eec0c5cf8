// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import java.io.IOException;

/** An operation on files. */
@FunctionalInterface
public interface FileTask {
    void run() throws IOException;
}
