// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapBudgetTest {
    private final HeapBudget budget = new HeapBudget("queries", 1_000_000);
    private final HeapBudget.Account account = budget.open();

    private static int fill(HeapBudget.Account target) {
        int calls = 0;
        while (target.tryAdd(10_000)) {
            calls++;
        }
        return calls;
    }

    @Test
    void oneOwnerLeavesSpaceForTheOthers() {
        assertEquals(76, fill(account));
        assertEquals(19, fill(budget.open()));
    }

    @Test
    void manyOwnersTogetherExceedTheBudgetByOneCallAtMost() {
        int calls = 0;
        for (int owner = 0; owner < 1_000; owner++) {
            calls += fill(budget.open());
        }
        assertEquals(101, calls);
        assertTrue(budget.open().tryAdd(HeapBudget.CALL_BYTES), "a small read of the library must pass");
    }

    @Test
    void oneCallAboveTheBudgetFits() {
        assertTrue(account.tryKeep(5_000_000));
        assertTrue(account.tryAdd(5_000_000));
        assertFalse(account.tryAdd(1));
    }

    @Test
    void aClosedAccountHoldsNothing() {
        fill(account);
        account.close();
        account.release(10_000);

        assertEquals(76, fill(budget.open()));
    }

    @Test
    void aCallbackThatThrowsReleasesItsResult() {
        Runnable task = account.holdDuring(() -> Integer.parseInt("x"), 900_000);
        assertTrue(account.isFull());

        assertThrows(NumberFormatException.class, task::run);
        assertFalse(account.isFull());
    }

    @Test
    void onlyLargeResultsAreDroppedAndOnlyWellAboveTheBudget() {
        account.add(1_300_000);
        assertTrue(account.tryKeep(1_000));
        account.add(100_000);
        assertFalse(account.tryKeep(1_000));
        assertTrue(account.tryKeep(HeapBudget.CALL_BYTES));
        assertTrue(budget.open().tryKeep(1_000), "another owner has not caused the excess");
    }

    @Test
    void theExcessOfOneOwnerTakesNoSpaceFromTheOthers() {
        account.add(1_400_000);
        HeapBudget.Account other = budget.open();
        other.add(180_000);
        assertTrue(account.isOverdrawn());
        assertFalse(other.isFull());

        other.close();
        account.release(1_400_000);
        assertEquals(76, fill(account));
        assertFalse(account.isOverdrawn());
    }

    @Test
    void aDroppedResultRefusesNewCallsUntilTheAccountHasSpace() {
        account.add(1_300_000);
        assertFalse(account.mustRefuse());

        dropResultInFlight(100_000);
        assertFalse(account.isOverdrawn());
        assertTrue(account.mustRefuse());

        account.release(1_000_000);
        account.add(1_000_000);
        assertFalse(account.mustRefuse());
    }

    @Test
    void anOverdrawnAccountRefusesBeforeItDropsAResult() {
        account.add(1_400_000);
        assertTrue(account.mustRefuse());
    }

    @Test
    void anAccountThatIsFullOnlyWhileAResultArrivesRefusesUntilAnotherOwnerRecovers() {
        HeapBudget.Account blocked = budget.open();
        blocked.add(1_300_000);
        account.add(170_000);

        dropResultInFlight(100_000);
        assertFalse(account.isFull());
        assertTrue(account.mustRefuse());

        blocked.release(1_300_000);
        assertFalse(account.mustRefuse());
    }

    @Test
    void oneStuckCallbackDoesNotProlongTheRefusalAfterAHugeResult() {
        HeapBudget.Account blocked = budget.open();
        blocked.add(1_300_000);
        account.add(170_000);

        dropResultInFlight(900_000);
        assertTrue(account.mustRefuse());

        blocked.release(1_300_000);
        assertFalse(account.mustRefuse());
    }

    @Test
    void smallResultsThatArriveTogetherCountTogether() {
        budget.open().add(1_300_000);
        account.add(130_000);

        HeapBudget.Account sender = budget.open();
        sender.add(160_000);
        for (int result = 0; result < 8; result++) {
            assertFalse(account.tryKeep(10_000));
        }
        sender.release(160_000);
        assertTrue(account.mustRefuse());
    }

    @Test
    void callbacksThatReturnEndTheRefusalWhileAnotherOwnerStaysBlocked() {
        budget.open().add(1_300_000);
        account.add(170_000);
        dropResultInFlight(150_000);

        account.release(165_000);
        assertFalse(account.mustRefuse());
    }

    @Test
    void laterResultsWhoseCallbacksReturnDoNotEndTheRefusal() {
        budget.open().add(1_300_000);
        account.add(170_000);
        dropResultInFlight(100_000);

        for (int result = 0; result < 1_000; result++) {
            account.holdDuring(() -> {}, 400).run();
            assertTrue(account.mustRefuse(), "after result " + result);
        }
    }

    @Test
    void oneSmallCallbackThatReturnsDoesNotEndTheRefusal() {
        budget.open().add(1_300_000);
        account.add(170_000);
        dropResultInFlight(100_000);

        account.release(400);
        assertTrue(account.mustRefuse());
    }

    @Test
    void resultsJustBeforeADropWhoseCallbacksReturnDoNotEndTheRefusal() {
        budget.open().add(1_300_000);
        account.add(170_000 + 16_000);
        dropResultInFlight(15_000);

        account.release(8_000);
        account.release(8_000);
        assertTrue(account.mustRefuse());
    }

    @Test
    void oneSlowCallbackDoesNotProlongTheRefusalAfterManyDrops() {
        budget.open().add(1_300_000);
        account.add(170_000);
        for (int result = 0; result < 5; result++) {
            dropResultInFlight(50_000);
        }

        account.release(165_000);
        assertFalse(account.mustRefuse());
    }

    @Test
    void anAccountThatHasHadSpaceForgetsItsDrops() {
        HeapBudget.Account blocked = budget.open();
        blocked.add(1_300_000);
        account.add(170_000);
        dropResultInFlight(250_000);
        blocked.release(1_300_000);

        account.add(1_000);
        blocked.add(300_000);
        assertFalse(account.mustRefuse());
    }

    /** The sender's account counts the result twice, and only while it arrives. */
    private void dropResultInFlight(long bytes) {
        HeapBudget.Account sender = budget.open();
        sender.add(2 * bytes);
        assertFalse(account.tryKeep(bytes));
        sender.release(2 * bytes);
    }

    @Test
    void aWaitWithoutReliefStallsTheAccountUntilItHasSpace() {
        account.add(900_000);
        account.awaitSpace();
        assertTrue(account.mustRefuse());

        account.release(500_000);
        account.add(500_000);
        assertFalse(account.mustRefuse());
    }
}
