// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.TransactionalStateMachine;
import io.paxos.journal.JournalDamage;
import io.paxos.journal.JournalException;
import io.paxos.journal.JournalInspection;
import io.paxos.model.Decline;
import io.paxos.model.GroupMessage;
import io.paxos.snapshot.SnapshotInspection;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.typed.TransactionalTypedStateMachine;
import io.paxos.typed.TypedGroups;
import io.paxos.typed.TypedTransaction;
import io.paxos.typed.TypedTransactionOutcome;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ExportedApiTest {

    public interface Original {
        List<String> names();
    }

    public interface WithAdditions {
        List<String> names();

        default void refresh() {}

        interface AddedType {
            void run();
        }
    }

    public interface WithAbstractMethod {
        List<String> names();

        void refresh() throws IOException;
    }

    public interface WithInheritedMethod extends Runnable {
        List<String> names();
    }

    public interface WithChangedResult {
        default List<Integer> names() {
            return List.of();
        }
    }

    public record Point(int x) {}

    /** Keeps every method and constructor of {@link Point}. */
    public record WithComponent(int x, int y) {
        public WithComponent(int x) {
            this(x, 0);
        }
    }

    @Test
    void theReleasedApiIsIntact() throws Exception {
        ExportedApi.assertCompatibleWithRelease(
                JournalInspection.class, JournalDamage.class, JournalException.class, SnapshotInspection.class);
    }

    @Test
    void everyExportedTypeOutsideTheApiIsMarked() throws Exception {
        assertEquals(
                Set.of(JournalInspection.class, JournalDamage.class, JournalException.class),
                ExportedApi.unmarkedTypesOf("io.paxos.journal"));
        assertEquals(Set.of(SnapshotInspection.class), ExportedApi.unmarkedTypesOf("io.paxos.snapshot"));
    }

    @Test
    void theTypesForWorkAcrossGroupsArePartOfTheApi() throws Exception {
        assertTrue(ExportedApi.unmarkedTypesOf("io.paxos.transaction")
                .containsAll(Set.of(Transaction.class, TransactionOutcome.class)));
        assertTrue(ExportedApi.unmarkedTypesOf("io.paxos").contains(TransactionalStateMachine.class));
        assertTrue(ExportedApi.unmarkedTypesOf("io.paxos.model").contains(GroupMessage.class));
        assertFalse(ExportedApi.unmarkedTypesOf("io.paxos.model").contains(Decline.class));
        assertTrue(ExportedApi.unmarkedTypesOf("io.paxos.typed")
                .containsAll(Set.of(
                        TransactionalTypedStateMachine.class,
                        TypedGroups.class,
                        TypedTransaction.class,
                        TypedTransactionOutcome.class)));
    }

    @Test
    void defaultMethodsAndNewTypesAreCompatible() {
        assertEquals(List.of(), problemsOf(WithAdditions.class));
    }

    @Test
    void aNewAbstractMethodIsReportedEvenIfItIsInherited() {
        assertEquals(
                List.of("needs a default implementation: T: abstract void refresh() throws java.io.IOException"),
                problemsOf(WithAbstractMethod.class));
        assertEquals(
                List.of("needs a default implementation: T: abstract void run()"),
                problemsOf(WithInheritedMethod.class));
    }

    @Test
    void aChangedSignatureIsReported() {
        assertEquals(
                List.of("removed or changed: T: abstract java.util.List<String> names()"),
                problemsOf(WithChangedResult.class));
    }

    @Test
    void aNewComponentOfARecordIsReportedAlthoughTheOldConstructorRemains() {
        assertEquals(
                List.of("removed or changed: T: components (int x)"),
                ExportedApi.incompatibilities(renamed(Point.class), renamed(WithComponent.class)));
    }

    private static List<String> problemsOf(Class<?> successor) {
        return ExportedApi.incompatibilities(renamed(Original.class), renamed(successor));
    }

    private static Set<String> renamed(Class<?> type) {
        return ExportedApi.signatures(type).stream()
                .map(line -> line.replace(type.getName(), "T"))
                .collect(Collectors.toSet());
    }
}
