// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import io.paxos.transport.netty.internal.member.FoundingCheck;
import io.paxos.transport.netty.internal.member.FoundingCheckTest;
import io.paxos.transport.netty.internal.member.PeerRegistry;
import io.paxos.transport.netty.internal.member.PeerRegistryTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the classes that admit peers with a bug each, and shows that a test finds it. */
@Tag("planted")
class PlantedRegistryBugTest {

    @Test
    void admittingEveryIncarnationIsCaught(@TempDir Path output) throws Exception {
        String failure = new PlantedBug(
                        PeerRegistry.class, "known.isAlive() && !directory.isVoter(hello.self())", "false")
                .failureOf(PeerRegistryTest.class, "anotherIncarnationIsAdmittedOnceTheOlderConnectionIsDead", output);
        assertTrue(failure.contains("AssertionFailedError"), failure);
    }

    @Test
    void joiningAnyClusterThatConnectsIsCaught(@TempDir Path output) throws Exception {
        String failure = new PlantedBug(FoundingCheck.class, "!isConfirmed(hello)", "false")
                .failureOf(FoundingCheckTest.class, "aNewNodeAdmitsOnlyAClusterThatItHasReached", output);
        assertTrue(failure.contains("AssertionFailedError"), failure);
    }

    @Test
    void admittingAnotherFoundingIsCaught(@TempDir Path output) throws Exception {
        String failure = new PlantedBug(FoundingCheck.class, "own.excludes(theirs)", "false")
                .failureOf(FoundingCheckTest.class, "twoFoundingsRefuseEachOther", output);
        assertTrue(failure.contains("AssertionFailedError"), failure);
    }
}
