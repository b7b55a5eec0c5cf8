// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.model.Decline;

/** Why an ordinary command does not run, although it is next in its session. */
public sealed interface Admission {
    /** The command is skipped, and its session sends it again when this transaction has ended. */
    record Waits(TransactionId owner) implements Admission {}

    /** The command ends without effect. */
    record Declined(Decline cause) implements Admission {}
}
