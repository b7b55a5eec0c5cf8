// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.TransactionalStateMachine;
import io.paxos.internal.model.Ballot;
import io.paxos.model.GroupMessage;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.typed.TransactionalTypedStateMachine;
import io.paxos.typed.TypedGroups;
import io.paxos.typed.TypedTransaction;
import io.paxos.typed.TypedTransactionOutcome;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ExportedApiTest {

    public interface Original {
        List<String> names();
    }

    public interface WithAdditions {
        List<String> names();

        default void refresh() {}

        interface AddedType {}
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
    void theListHasTheApi() throws Exception {
        ExportedApi.assertListed();
    }

    @Test
    void noSignatureNamesAnInternalType() throws Exception {
        ExportedApi.assertNoInternalType();
    }

    public interface WithInternalType {
        List<Ballot> ballots();

        List<String> names();
    }

    @Test
    void anInternalTypeIsFoundAlsoAsATypeArgument() {
        assertEquals(
                List.of("T: abstract java.util.List<io.paxos.internal.model.Ballot> ballots()"),
                ExportedApi.withInternalType(renamed(WithInternalType.class)));
    }

    @Test
    void theTypesForWorkAcrossGroupsArePartOfTheApi() throws Exception {
        assertTrue(ExportedApi.publicTypesOf("io.paxos.transaction")
                .containsAll(Set.of(Transaction.class, TransactionOutcome.class)));
        assertTrue(ExportedApi.publicTypesOf("io.paxos").contains(TransactionalStateMachine.class));
        assertTrue(ExportedApi.publicTypesOf("io.paxos.model").contains(GroupMessage.class));
        assertTrue(ExportedApi.publicTypesOf("io.paxos.typed")
                .containsAll(Set.of(
                        TransactionalTypedStateMachine.class,
                        TypedGroups.class,
                        TypedTransaction.class,
                        TypedTransactionOutcome.class)));
    }

    @Test
    void additionsAreReported() {
        assertEquals(
                List.of("+ T$AddedType: interface", "+ T: void refresh()"),
                differences(Original.class, WithAdditions.class));
    }

    @Test
    void aNewAbstractMethodIsReportedEvenIfItIsInherited() {
        assertEquals(
                List.of("+ T: abstract void refresh() throws java.io.IOException"),
                differences(Original.class, WithAbstractMethod.class));
        assertEquals(
                List.of("+ T: abstract void run()", "+ T: implements Runnable"),
                differences(Original.class, WithInheritedMethod.class));
    }

    @Test
    void aChangedSignatureIsReported() {
        assertEquals(
                List.of("- T: abstract java.util.List<String> names()", "+ T: java.util.List<Integer> names()"),
                differences(Original.class, WithChangedResult.class));
    }

    @Test
    void aNewComponentOfARecordIsReportedAlthoughTheOldConstructorRemains() {
        assertEquals(
                List.of(
                        "- T: components (int x)",
                        "+ T: components (int x, int y)",
                        "+ T: int y()",
                        "+ T: new(int, int)"),
                differences(Point.class, WithComponent.class));
    }

    private static List<String> differences(Class<?> type, Class<?> successor) {
        return ExportedApi.differences(renamed(type), renamed(successor));
    }

    private static Set<String> renamed(Class<?> type) {
        return ExportedApi.signatures(type).stream()
                .map(line -> line.replace(type.getName(), "T"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
