// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

/** Why a request was refused, where callers must act on more than its public reason. See {@link RefusalTexts}. */
public enum RefusalCause {
    /** The cluster lacks the release of the state machine that the command needs. */
    MISSING_RELEASE,

    /** The node's code would ignore a field of the command. Newer code may know that field. */
    UNKNOWN_FIELD,

    /** A transaction has locked one of the command's keys. */
    KEY_LOCKED,

    /** A witness has no space for further writes. */
    WITNESS_FULL,

    /** The node was removed from the cluster. */
    NODE_REMOVED,

    /** The transaction is valid, and the cluster cannot run it yet. */
    TRANSACTIONS_UNAVAILABLE,

    /** The command exceeds a size limit of the node, or of another member. */
    COMMAND_TOO_LARGE,

    /** The transaction exceeds a limit. */
    TRANSACTION_TOO_LARGE,

    /** The user lacks a right in one group. */
    GROUP_DENIED,

    /** The host is starting its dormant replica. */
    REPLICA_WAKING,

    /** The public reason is all that a caller needs. */
    OTHER
}
