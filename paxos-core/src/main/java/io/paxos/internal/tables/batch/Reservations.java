// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.UpdateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the rows of a slow function that has had to run again. Younger updates of those rows wait for it. It would
 * otherwise lose to the quick updates of its own node until its timeout.
 */
final class Reservations {
    /** Bounds the wait for a function that hangs. */
    private static final long MILLIS_MAX = 3_000;

    /** @param placeholder holds the keys and the waiters, and is never sent */
    private record Reservation(UpdateAttempt attempt, PendingBatch placeholder, long endMillis) {}

    private final List<Reservation> all = new ArrayList<>();

    /** Reserves the keys of the call's previous run, if it had one. */
    void add(UpdateAttempt attempt, long nowMillis) {
        UpdateRecord previous = attempt.call.previousRun;
        if (previous != null) {
            var placeholder = new PendingBatch(0, attempt);
            previous.addKeysTo(placeholder.claims);
            all.add(new Reservation(attempt, placeholder, nowMillis + MILLIS_MAX));
        }
    }

    /** Returns the placeholder that this update must wait for, or null. */
    @Nullable
    PendingBatch claimantOf(UpdateCall call, UpdateRecord update) {
        for (Reservation each : all) {
            if (each.attempt.call.number < call.number && each.placeholder.claimsWriteOf(update)) {
                return each.placeholder;
            }
        }
        return null;
    }

    /** Ends the reservation of an attempt, and returns its waiters. */
    List<UpdateCall> remove(UpdateAttempt attempt) {
        return removeIf(each -> each.attempt.equals(attempt));
    }

    /** Ends the reservations that are overdue or useless, and returns their waiters. */
    List<UpdateCall> expire(long nowMillis) {
        return removeIf(each -> nowMillis >= each.endMillis || each.attempt.call.hasEnded());
    }

    private List<UpdateCall> removeIf(Predicate<Reservation> ends) {
        List<UpdateCall> waiters = new ArrayList<>();
        all.stream().filter(ends).forEach(each -> waiters.addAll(each.placeholder.waiters));
        all.removeIf(ends);
        return waiters;
    }
}
