// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;

/**
 * Finds the highest release that a replayed command needs. Older libraries have accepted such commands without a rise
 * of the agreed release, and have stored no reports. So only the commands show that a member that is down has their
 * release. The search decodes each command once more, and therefore runs only on request.
 */
public final class UsedRelease {
    private final Application application;
    private final LogRules rules;
    private final int own;

    private volatile boolean isSearching;
    private volatile int highest;

    UsedRelease(Application application, LogRules rules, int own) {
        this.application = application;
        this.rules = rules;
        this.own = own;
    }

    /** Call it before the first slot. */
    public void beginSearch() {
        isSearching = true;
    }

    /** Ends the search, and returns the release, or 0. Any thread may call this. */
    public int endSearch() {
        isSearching = false;
        return highest;
    }

    void onSlot(Proposal proposal) {
        if (!isSearching || highest >= own) {
            return;
        }
        for (Command command : Batch.decode(proposal.value()).commands()) {
            if (command.kind() == Command.Kind.COMMAND) {
                onEntry(command.payload());
            } else {
                rules.entriesOf(command).forEach(this::onEntry);
            }
        }
    }

    private void onEntry(byte[] command) {
        try {
            highest = Math.max(highest, Math.min(own, application.requiredRelease(command)));
        } catch (RuntimeException | StackOverflowError malformed) {
            // Such a command shows no release. It still reaches apply.
        }
    }
}
