// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.util.stream.Collectors.groupingBy;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.tables.batch.RowSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The tables that refuse the build of one node. Each report compares them with the catalogs again, so a refusal ends
 * with its cause. Thread-safe.
 *
 * <p>Only a {@linkplain #declare declared} table ends the readiness, and only until it has fitted once. That stops a
 * deployment at its first node. A later refusal could reach all nodes, and would end the traffic of all tables.
 */
final class RefusedTables {
    /** Maximum number of refused tables, because an application can create tables at run time. */
    private static final int TABLES_MAX = 1_024;

    private static final Logger LOG = Loggers.of(RefusedTables.class);

    record Refusal(String reason, boolean endsReadiness) {}

    /** The declarations of one name. One of them must fit, because a constant can be only the base of another. */
    private record Suspect(List<Table<?, ?>> declarations, boolean endsReadiness, AtomicBoolean isLogged) {
        Suspect(List<Table<?, ?>> declarations, boolean endsReadiness) {
            this(declarations, endsReadiness, new AtomicBoolean());
        }
    }

    private final Map<String, List<Table<?, ?>>> declared = new ConcurrentHashMap<>();
    private final Map<String, Suspect> suspects = new ConcurrentSkipListMap<>();

    /** Adds tables that no function has used yet. */
    void declare(List<Table<?, ?>> tables) {
        tables.stream().collect(groupingBy(Table::name)).forEach((name, added) -> {
            declared.merge(
                    name,
                    added,
                    (known, more) -> Stream.concat(known.stream(), more.stream())
                            .distinct()
                            .toList());
            compareAgain(name);
        });
    }

    /** Call this after a rename to this name. The earlier comparison may have found no table, which always fits. */
    void compareAgain(String name) {
        List<Table<?, ?>> declarations = declared.get(name);
        if (declarations != null) {
            suspects.put(name, new Suspect(declarations, true));
        }
    }

    /** Returns whether a declared table is refused, or has not been compared with a current state. */
    boolean hasUnconfirmed() {
        return !suspects.isEmpty() && suspects.values().stream().anyMatch(Suspect::endsReadiness);
    }

    void onRefusal(Table<?, ?> table) {
        if (suspects.size() < TABLES_MAX) {
            suspects.putIfAbsent(table.name(), new Suspect(List.of(table), false));
        }
    }

    /** Forgets a refused use of this name. It was of another record, such as a candidate for the next build. */
    void onFit(Table<?, ?> table) {
        Suspect suspect = suspects.isEmpty() ? null : suspects.get(table.name());
        if (suspect != null && !suspect.endsReadiness) {
            suspects.remove(table.name(), suspect);
        }
    }

    boolean isEmpty() {
        return suspects.isEmpty();
    }

    /** @param isCurrent false while the node catches up. A table that fits its stale state is compared again later */
    List<Refusal> findIn(RowSource state, boolean isCurrent) {
        List<Refusal> refusals = new ArrayList<>();
        suspects.forEach((name, suspect) -> {
            String reason = findReason(suspect, state);
            if (reason != null) {
                refusals.add(new Refusal("this build is refused: " + reason, suspect.endsReadiness));
                if (suspect.endsReadiness && isCurrent && !suspect.isLogged.getAndSet(true)) {
                    LOG.warn("this node gets no traffic, because its build is refused: {}", PlainText.oneLine(reason));
                }
            } else if (isCurrent) {
                suspects.remove(name, suspect);
            }
        });
        return refusals;
    }

    private static @Nullable String findReason(Suspect suspect, RowSource state) {
        String reason = null;
        for (Table<?, ?> table : suspect.declarations) {
            try {
                new OpenTable<>(table, state).requireWritable();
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
