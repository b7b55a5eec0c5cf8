// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientRoutingTest {

    private final ClientRouting client = new ClientRouting(5);

    @Test
    void onlyAClientWithManyOwnedSlotsIsRedirectedAndOnlyAfterAChange() {
        IntStream.range(0, 1_000).forEach(i -> client.onOwnedKey(i % (ClientRouting.PROOF_BITS - 1)));
        assertFalse(client.needsRedirect(6));
        client.onOwnedKey(63);
        assertTrue(client.needsRedirect(6));
        assertFalse(client.needsRedirect(5));
    }

    @Test
    void foreignKeyCountsUntilALongRunOfOwnedSlots() {
        client.onOwnedKey(63);
        client.onForeignKey();
        IntStream.range(0, 63).forEach(client::onOwnedKey);
        assertTrue(client.ignoresMap(), "the foreign key");
        assertFalse(client.needsRedirect(6));
        client.onOwnedKey(63);
        assertFalse(client.ignoresMap());
    }

    @Test
    void clientStaysIfItReturnsASecondAfterTheFirstRefusalOfAnOutage() {
        long second = 1_000_000_000;
        assertFalse(client.onGroupDown(0));
        assertFalse(client.onGroupDown(second - 1));
        assertTrue(client.onGroupDown(second));
        assertFalse(client.onGroupDown(62 * second));
    }

    @Test
    void clientIgnoresRedirectsOnlyAfterSeveralOfOneChangeAndASecond() {
        long second = 1_000_000_000;
        IntStream.range(0, 1_000).forEach(i -> assertFalse(client.onRedirect(6, i)));
        IntStream.range(0, ClientRouting.REDIRECTS_MAX)
                .forEach(i -> assertFalse(client.onRedirect(7, (i + 1) * second)));
        assertTrue(client.onRedirect(6, 9 * second));
    }

    @Test
    void eachLaterEpochIsReportedOnce() {
        assertFalse(client.report(5));
        assertTrue(client.report(7));
        assertFalse(client.report(6));
        assertFalse(client.report(7));
    }
}
