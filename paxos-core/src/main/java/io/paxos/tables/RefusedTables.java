// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.util.stream.Collectors.groupingBy;

import io.paxos.internal.tables.batch.RowSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The tables that refuse the build of one node. Each report compares them with the catalogs again, so a refusal ends
 * with its cause. Thread-safe.
 *
 * <p>A refusal ends the readiness only where that can stop a deployment: on a node that has started recently, and for a
 * declaration that has never fitted there. Any other refusal would reach all nodes, and end the traffic of all tables.
 */
final class RefusedTables {
    /** Maximum size of each collection, because an application can create tables at run time. */
    private static final int TABLES_MAX = 1_024;

    record Refusal(String reason, boolean endsReadiness) {}

    /** @param declarations have one name. If one fits, another can be the base from which it is derived */
    private record Suspect(List<Table<?, ?>> declarations, boolean endsReadiness) {}

    private final BooleanSupplier hasStartedRecently;
    private final Set<Table<?, ?>> fitted = ConcurrentHashMap.newKeySet();
    private final Map<String, Suspect> suspects = new ConcurrentSkipListMap<>();

    RefusedTables(BooleanSupplier hasStartedRecently) {
        this.hasStartedRecently = hasStartedRecently;
    }

    /** Adds tables that no function has used yet. */
    void declare(List<Table<?, ?>> tables) {
        tables.stream()
                .collect(groupingBy(Table::name))
                .forEach((name, declarations) -> suspects.put(name, new Suspect(declarations, true)));
    }

    void onRefusal(Table<?, ?> table) {
        if (suspects.size() < TABLES_MAX) {
            suspects.merge(
                    table.name(),
                    new Suspect(List.of(table), hasStartedRecently.getAsBoolean() && !fitted.contains(table)),
                    (known, added) -> known.endsReadiness && !added.endsReadiness ? known : added);
        }
    }

    /** Receives only tables that exist, because any declaration fits the others. */
    void onFit(Table<?, ?> table) {
        if (!fitted.contains(table) && fitted.size() < TABLES_MAX) {
            fitted.add(table);
        }
    }

    boolean isEmpty() {
        return suspects.isEmpty();
    }

    /** @param isCurrent false while the node still applies the log. A table that fits such a state is compared again */
    List<Refusal> findIn(RowSource state, boolean isCurrent) {
        List<Refusal> refusals = new ArrayList<>();
        suspects.forEach((name, suspect) -> {
            String reason = findReason(suspect, state, isCurrent);
            if (reason != null) {
                refusals.add(new Refusal("this build is refused: " + reason, suspect.endsReadiness));
            } else if (isCurrent) {
                suspects.remove(name, suspect);
            }
        });
        return refusals;
    }

    private @Nullable String findReason(Suspect suspect, RowSource state, boolean isCurrent) {
        String reason = null;
        for (Table<?, ?> table : suspect.declarations) {
            try {
                OpenTable<?, ?> open = new OpenTable<>(table, state);
                open.requireWritable();
                if (isCurrent && open.exists) {
                    onFit(table);
                }
                return null;
            } catch (TableException refused) {
                if (refused.reason() != TableException.Reason.INCOMPATIBLE) {
                    return null;
                }
                reason = refused.getMessage();
            }
        }
        return reason;
    }
}
