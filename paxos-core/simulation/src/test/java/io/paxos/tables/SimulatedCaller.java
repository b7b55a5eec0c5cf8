// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

/** Makes the calls of a {@link TableHistory}, and reports their ends to its run. */
interface SimulatedCaller {
    void update(TableHistory.Call call, long timeoutMillis);

    void read(TableHistory.Call call, long timeoutMillis);
}
