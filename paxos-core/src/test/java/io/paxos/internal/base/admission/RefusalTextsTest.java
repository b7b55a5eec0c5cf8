// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalTextsTest {

    /** What released versions send and recognize. These literals must never change. */
    private static final Map<RefusalCause, String> RELEASED = Map.ofEntries(
            Map.entry(
                    RefusalCause.MISSING_RELEASE,
                    "the command needs release 2 of the state machine; first upgrade [n3]"),
            Map.entry(RefusalCause.UNKNOWN_FIELD, "the state machine does not know a field of the command: discount"),
            Map.entry(
                    RefusalCause.KEY_LOCKED,
                    "a transaction has locked one of the command's keys for too long; try again, and see transaction list"),
            Map.entry(
                    RefusalCause.WITNESS_FULL,
                    "a witness is full, because a full voter is down. See the health of the hosts"),
            Map.entry(RefusalCause.NODE_REMOVED, "this node was removed from the cluster: use a current member"),
            Map.entry(RefusalCause.TRANSACTIONS_UNAVAILABLE, "transactions are unavailable: they are not enabled yet"),
            Map.entry(RefusalCause.COMMAND_TOO_LARGE, "command: 2000 bytes is outside the allowed range 0..959"),
            Map.entry(
                    RefusalCause.TRANSACTION_TOO_LARGE, "the transaction is too large: 9 bytes exceed the limit of 8"),
            Map.entry(RefusalCause.GROUP_DENIED, "NOPERM user 'app' has no right in group 2, a read needs read"),
            Map.entry(RefusalCause.REPLICA_WAKING, "its replica is waking"),
            Map.entry(RefusalCause.OTHER, "the host has stopped"));

    @ParameterizedTest
    @EnumSource
    void theTextOfAReleasedPeerYieldsItsCause(RefusalCause cause) {
        assertEquals(cause, RefusalTexts.causeOf(RELEASED.get(cause)));
    }

    @ParameterizedTest
    @EnumSource
    void aStateMachineCannotImitateACause(RefusalCause cause) {
        String text = "the state machine refused the command: Odd: " + RELEASED.get(cause);

        assertEquals(RefusalCause.OTHER, RefusalTexts.causeOf(text));
        assertEquals(0, RefusalTexts.releaseIn(text));
    }

    @Test
    void theTextsThatReleasedPeersCompareWholeAreUnchanged() {
        assertEquals(RELEASED.get(RefusalCause.WITNESS_FULL), WitnessGate.FULL.reason());
        assertEquals(RELEASED.get(RefusalCause.REPLICA_WAKING), RefusalTexts.textOf(RefusalCause.REPLICA_WAKING, ""));
    }

    @Test
    void aMissingReleaseKeepsItsNumberInBothWordings() {
        String text = RefusalTexts.missingRelease(2, "first upgrade [n3]");
        String forOperator = RefusalTexts.forConfirmation(text);

        assertEquals(RELEASED.get(RefusalCause.MISSING_RELEASE), text);
        assertEquals("cannot confirm release 2 of the state machine; first upgrade [n3]", forOperator);
        assertEquals(2, RefusalTexts.releaseIn(text));
        assertEquals(2, RefusalTexts.releaseIn(forOperator));
    }
}
