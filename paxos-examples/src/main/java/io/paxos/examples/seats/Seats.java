// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.tables.Rows;
import io.paxos.tables.Scan;
import io.paxos.tables.Table;
import io.paxos.tables.Tables;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sells seats. A customer holds a seat for a while, and either pays or loses it. Thread-safe. */
public final class Seats {
    private static final Logger LOG = LoggerFactory.getLogger(Seats.class);

    private static final int EXPIRIES_PER_UPDATE = 100;
    private static final long EXPIRY_PAUSE_MILLIS = 100;

    /** A seat that is held or paid for. A free seat has no row. */
    public record Booking(UUID id, String customer, Instant heldUntil, boolean paid) {}

    /** The key of the index that orders the unpaid bookings by their end. */
    record Deadline(Instant time, String seat) {}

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

    /** An event, from which a {@code LogConsumer} could send an email. */
    public record Notice(Change change, String seat, UUID booking) {}

    /** Decodes the events of the log. */
    public static final Codec<Notice> NOTICES = Tables.json(Notice.class);

    private static final Table<String, Booking> BOOKINGS = Table.of("bookings", String.class, Booking.class);
    private static final Table<Deadline, UUID> DEADLINES = Table.of("deadlines", Deadline.class, UUID.class);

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
            rows.put(DEADLINES, new Deadline(booking.heldUntil(), seat), booking.id());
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
            rows.delete(DEADLINES, new Deadline(held.heldUntil(), seat));
            rows.emit(NOTICES, new Notice(Change.PAID, seat, bookingId));
            return Payment.ACCEPTED;
        });
    }

    /** Returns the booking of a seat, or empty if it is free. */
    public Optional<Booking> bookingOf(String seat) {
        return tables.read(rows -> rows.get(BOOKINGS, seat));
    }

    /** Returns the number of seats that are held, but not paid for. */
    public int heldCount() {
        return tables.read(rows -> rows.scan(DEADLINES).keys().size());
    }

    /** Frees overdue seats while this node leads. If two nodes do that at once, each seat still expires once. */
    public void expireWhileLeading(PaxosNode node) {
        node.whileLeading(leadership -> {
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
            var _ = timer.scheduleWithFixedDelay(this::expireAll, 0, EXPIRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            return timer::shutdown;
        });
    }

    /** The read keeps an idle service from writing to the log. */
    private void expireAll() {
        try {
            while (!tables.read(ReadLevel.LOCAL, rows -> overdue(rows).keys()).isEmpty()) {
                tables.update(Seats::expireSome);
            }
        } catch (PaxosException failed) {
            LOG.info("seats expire later: {}", failed.getMessage());
        }
    }

    private static Scan<Deadline, UUID> overdue(Rows rows) {
        return rows.scan(DEADLINES).before(new Deadline(Instant.now(), "")).limit(EXPIRIES_PER_UPDATE);
    }

    private static int expireSome(Rows rows) {
        int count = 0;
        for (Map.Entry<Deadline, UUID> due : overdue(rows)) {
            String seat = due.getKey().seat();
            rows.delete(DEADLINES, due.getKey());
            rows.delete(BOOKINGS, seat);
            rows.emit(NOTICES, new Notice(Change.EXPIRED, seat, due.getValue()));
            count++;
        }
        return count;
    }
}
