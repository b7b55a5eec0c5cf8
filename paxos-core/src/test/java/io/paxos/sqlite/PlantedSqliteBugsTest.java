// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.PlantedBug;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the package with bugs that change the state. {@link SqliteStateMachineTest} must fail. */
@Tag("planted")
class PlantedSqliteBugsTest {

    @TempDir
    Path output;

    @Test
    void statementThatRunsAfterAnErrorOfTheStorageIsCaught() throws Exception {
        assertCaught(SqliteDatabase.class, "failure = cause;", "", "runWithAFullDisk");
    }

    @Test
    void transactionWithoutTheWriteLockIsCaught() throws Exception {
        assertCaught(SqlConnection.class, "\"IMMEDIATE\"", "\"DEFERRED\"", "runWithAnotherWriter");
    }

    private void assertCaught(Class<?> target, String original, String replacement, String method) throws Exception {
        String failure = new PlantedBug(target, original, replacement).failureOf(Runs.class, method, output);
        assertTrue(failure.contains("but nothing was thrown"), failure);
    }

    /** Runs the tests without JUnit, in the class loader of the planted bug. */
    static final class Runs {
        private final SqliteStateMachineTest test = new SqliteStateMachineTest();

        Runs() throws Exception {
            test.directory = Files.createTempDirectory(Path.of("target"), "planted-sqlite");
            test.open();
        }

        @SuppressWarnings("JUnitMethodInvoked") // These tests must fail with the planted bug.
        void runWithAFullDisk() throws Exception {
            try {
                test.caughtErrorOfTheStorageFailsEveryLaterStatementAndTheCommit();
            } finally {
                test.close();
            }
        }

        @SuppressWarnings("JUnitMethodInvoked") // These tests must fail with the planted bug.
        void runWithAnotherWriter() throws Exception {
            try {
                test.anotherConnectionCanReadButNotWriteBetweenBatches();
            } finally {
                test.close();
            }
        }
    }
}
