// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.tables.Index;
import io.paxos.tables.QueueWorkers;
import io.paxos.tables.Table;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/** Sells seats. A customer holds a seat for a while, and either pays or loses it. Thread-safe. */
public final class Seats {
    /** A seat that is held or paid for. A free seat has no row. */
    public record Booking(UUID id, String customer, Instant heldUntil, boolean paid) {}

    /** The answer to a payment. A refusal is a value, so that a repeated request gets it too. */
    public enum Payment {
        ACCEPTED,
        NOT_HELD
    }

    /** What has happened to a booking. */
    public enum Change {
        HELD,
        PAID,
        EXPIRED
    }

    /** An event, from which a {@code LogConsumer} could build a history of the sales. */
    public record Notice(Change change, String seat, UUID booking) {}

    /** Decodes the events of the log. */
    public static final Codec<Notice> NOTICES = Tables.json(Notice.class);

    private static final Table<String, Booking> BOOKINGS = Table.of("bookings", String.class, Booking.class);
    private static final Index<String, Booking> BY_PAYMENT = BOOKINGS.index("paid");

    /** Has a timer for each unpaid booking. Its id is the seat. */
    private static final WorkQueue<UUID> EXPIRIES = WorkQueue.of("expiries", UUID.class);

    private final Tables tables;
    private final Duration holdTime;

    public Seats(Tables tables, Duration holdTime) {
        this.tables = tables;
        this.holdTime = holdTime;
    }

    /** Holds a seat, or returns empty if it is taken. */
    public Optional<Booking> hold(String seat, String customer) {
        return tables.update(rows -> {
            if (rows.get(BOOKINGS, seat).isPresent()) {
                return Optional.empty();
            }
            var booking = new Booking(UUID.randomUUID(), customer, Instant.now().plus(holdTime), false);
            rows.put(BOOKINGS, seat, booking);
            rows.enqueue(EXPIRIES, seat, booking.id(), booking.heldUntil());
            rows.emit(NOTICES, new Notice(Change.HELD, seat, booking.id()));
            return Optional.of(booking);
        });
    }

    /** Pays for a held seat. A retry with the same request id gets the first answer, on any node. */
    public Payment pay(String requestId, String seat, UUID bookingId) {
        return tables.updateOnce(requestId, seat + " " + bookingId, Payment.class, rows -> {
            Booking held = rows.get(BOOKINGS, seat).orElse(null);
            if (held == null || held.paid() || !held.id().equals(bookingId)) {
                return Payment.NOT_HELD;
            }
            rows.put(BOOKINGS, seat, new Booking(bookingId, held.customer(), held.heldUntil(), true));
            rows.cancel(EXPIRIES, seat);
            rows.emit(NOTICES, new Notice(Change.PAID, seat, bookingId));
            return Payment.ACCEPTED;
        });
    }

    /** Returns the booking of a seat, or empty if it is free. */
    public Optional<Booking> bookingOf(String seat) {
        return tables.read(rows -> rows.get(BOOKINGS, seat));
    }

    /** Returns the number of seats that are held, but not paid for. */
    public long heldCount() {
        return tables.read(rows -> rows.scan(BY_PAYMENT).prefix(false).count());
    }

    /** Frees the seats that are not paid for in time. Call it on each node. Each seat expires once. */
    public QueueWorkers startExpiring() {
        return tables.work(
                EXPIRIES,
                4,
                expiry -> tables.update(rows -> {
                    if (rows.finish(expiry)) {
                        rows.delete(BOOKINGS, expiry.id());
                        rows.emit(NOTICES, new Notice(Change.EXPIRED, expiry.id(), expiry.value()));
                    }
                    return null;
                }));
    }
}
