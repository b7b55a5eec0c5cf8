// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import io.paxos.examples.kv.redis.MultiBlock;
import io.paxos.examples.kv.redis.TransactionTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles {@link MultiBlock} with bugs that execute part of a transaction. {@link TransactionTest} must fail. */
class PlantedTransactionBugsTest {

    @TempDir
    Path output;

    @Test
    void commandThatRunsBeforeExecIsCaught() throws Exception {
        assertCaught("return add(submit.command());", "return submit;");
    }

    @Test
    void execThatIgnoresARejectedCommandIsCaught() throws Exception {
        assertCaught("if (failed) {", "if (false) {");
    }

    private void assertCaught(String original, String replacement) throws Exception {
        String failure = new PlantedBug(MultiBlock.class, original, replacement)
                .failureOf(TransactionTest.class, "transactionWithARejectedCommandSubmitsNothing", output);
        assertTrue(failure.contains("a command reached the log"), failure);
    }
}
