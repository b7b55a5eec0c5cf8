// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the routing of Redis clients with bugs that hide keys or the majority from a client. */
class PlantedRoutingBugsTest {

    @TempDir
    Path output;

    @Test
    void listingThatForgetsAForeignKeyIsCaught() throws Exception {
        String failure = new PlantedBug(ClientRouting.class, "ownedSlots != -1", "false")
                .failureOf(ClientRoutingTest.class, "foreignKeyCountsUntilALongRunOfOwnedSlots", output);
        assertTrue(failure.contains("the foreign key"), failure);
    }

    @Test
    void cutOffHostThatClaimsItsGroupIsCaught() throws Exception {
        String failure = new PlantedBug(GroupOwner.class, "isSelf.negate().and(answers.negate())", "answers")
                .failureOf(GroupOwnerTest.class, "cutOffLeaderNamesAnotherVoter", output);
        assertTrue(failure.contains("the owner"), failure);
    }
}
