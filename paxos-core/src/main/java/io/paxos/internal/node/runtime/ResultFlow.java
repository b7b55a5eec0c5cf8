// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.apply.EarlyResults;
import io.paxos.internal.node.apply.OwnResults;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.session.SessionResult;
import java.util.List;

/**
 * Keeps the results of a node's own commands within the {@link HeapBudget}. They travel from the applying thread
 * through the core to their callbacks. Used only by the applying thread.
 *
 * <p>If the callbacks fall behind, the state machine first waits for them. If they are blocked, the node refuses new
 * commands. Commands in the log are still applied, but their callers may get no result.
 */
record ResultFlow(HeapBudget.Account account, CoreInbox inbox) implements OwnResults {

    /** Counts the results until the driver has passed them on. */
    DriverInput track(List<SessionResult> results, DriverInput input) {
        long bytes = bytesOf(results);
        if (bytes == 0) {
            return input;
        }
        account.add(bytes);
        return driver -> {
            input.applyTo(driver);
            account.release(bytes);
        };
    }

    private static long bytesOf(List<SessionResult> results) {
        long bytes = 0;
        for (int i = 0; i < results.size(); i++) {
            int length = results.get(i).result().length;
            bytes += length > HeapBudget.CALL_BYTES ? length : 0;
        }
        return bytes;
    }

    @Override
    public void send(EarlyResults early) {
        inbox.putAndRun(track(early.results(), driver -> driver.onEarlyResults(early)));
        account.awaitSpace();
    }

    /** Without its bytes, a result still shows that the command was applied. */
    @Override
    public SessionResult admit(SessionResult result) {
        return account.tryKeep(result.result().length) ? result : result.withoutBytes();
    }
}
