// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.wallet;

import io.paxos.ReplicatedGroups;
import io.paxos.typed.TypedTransactionOutcome;

/** Moves money between wallets, also between those of different tenants. */
final class Transfers {

    /** An account in the group of one tenant. */
    record Wallet(int group, String account) {}

    private Transfers() {}

    /** Books both movements, or neither. A negative amount moves the other way. */
    static TypedTransactionOutcome<Boolean> transfer(ReplicatedGroups groups, Wallet from, Wallet to, long cents) {
        return Movement.CODECS
                .on(groups, Movement::account)
                .transaction()
                .add(from.group, new Movement(from.account, -cents))
                .add(to.group, new Movement(to.account, cents))
                .commit()
                .join();
    }
}
