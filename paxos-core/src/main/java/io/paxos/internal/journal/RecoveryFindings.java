// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Looks up each finding of a recovery in the {@link RecoveryTable}, and collects the tolerated damage. */
final class RecoveryFindings {

    /** Maximum number of damage reports that are kept. */
    private static final int DAMAGE_REPORTS_MAX = 1_000;

    private final RecoveryObserver observer;
    private final List<JournalDamage> damage = new ArrayList<>();

    RecoveryFindings(RecoveryObserver observer) {
        this.observer = observer;
    }

    RecoveryObserver observer() {
        return observer;
    }

    /** Returns the damage in log order. */
    List<JournalDamage> damage() {
        return damage;
    }

    /** Returns the matching row, or throws if that row refuses the start. */
    RecoveryTable decide(RecoveryCase recoveryCase, String file, long offset, String detail) throws JournalException {
        RecoveryTable row = RecoveryTable.rowFor(recoveryCase);
        if (row.decision().refusal != null) {
            throw refusal(row, file, offset, detail);
        }
        return row;
    }

    JournalException refusal(RecoveryTable row, String file, long offset, String detail) {
        observer.onRefusal(row);
        return new JournalException(
                Objects.requireNonNull(row.decision().refusal),
                "journal file " + file + " at offset " + offset + ": " + detail + " (" + row.label() + ": "
                        + row.reason() + ")");
    }

    void report(RecoveryTable row, String file, long offset, @Nullable SlotRange slots, String reason) {
        // Damage with the decision TAKE is a damaged segment header, whose records remain usable. The table has no
        // separate row for that case, and the row's label "record whole" would mislead.
        String kind = row.decision() == RecoveryTable.Decision.TAKE
                ? RecoveryCase.SegmentState.HEADER_DAMAGED.description
                : row.label();
        JournalDamage report = new JournalDamage(file, offset, kind, slots, reason);
        observer.onDamage(report, row);
        if (damage.size() < DAMAGE_REPORTS_MAX) {
            damage.add(report);
        }
    }
}
