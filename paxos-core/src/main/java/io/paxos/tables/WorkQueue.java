// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.queue.ItemPlace;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.QueuePolicy;
import io.paxos.internal.tables.queue.QueueRows;
import io.paxos.internal.tables.queue.QueueTime;
import io.paxos.internal.tables.queue.StoredItem;
import io.paxos.internal.tables.runtime.QueueRunner;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names a queue for side effects, timers or a repeating job. It holds no items, and is immutable, so keep it in a
 * constant. {@link Rows#enqueue} adds items, and {@link Tables#work} handles them.
 *
 * <pre>{@code
 * static final WorkQueue<Mail> MAILS = WorkQueue.of("mails", Mail.class);
 * tables.update(rows -> rows.enqueue(MAILS, new Mail("ann")));
 * tables.work(MAILS, 4, item -> mailer.send(item.value()));   // on each node
 * }</pre>
 *
 * <p>An item is delivered at least once, and only once if nothing fails. Items begin roughly in the order of their
 * times. The attempts, pauses and leases are those of the node that handles the item, so a deployment may change them.
 *
 * @param <T> the type of the values. An encoded value may have 255 KiB
 */
public final class WorkQueue<T> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");
    private static final int ID_BYTES_MAX = 256;

    final QueueRows rows;
    final QueuePolicy policy;

    /** Null if the values have a codec of the application. */
    final @Nullable Class<T> jsonType;

    private final Codec<T> values;

    private WorkQueue(QueueRows rows, QueuePolicy policy, Codec<T> values) {
        this.rows = rows;
        this.policy = policy;
        this.values = Objects.requireNonNull(values, "values");
        TableJson<T> json = JsonCodecs.formatOf(values);
        this.jsonType = json == null ? null : json.type();
    }

    /**
     * Declares a queue whose values are stored as {@linkplain Tables#json JSON}. If one node enqueues or works with two
     * classes under one name, the second call throws an {@link IllegalArgumentException}.
     *
     * @param name 1 to 100 ASCII letters, digits, dots, hyphens and underscores. A table may have the same name
     */
    public static <T> WorkQueue<T> of(String name, Class<T> values) {
        return of(name, Tables.json(values));
    }

    /** Declares a queue with your own format for its values. */
    public static <T> WorkQueue<T> of(String name, Codec<T> values) {
        return new WorkQueue<>(new QueueRows(requireName(name), null), QueuePolicy.DEFAULT, values);
    }

    /**
     * Declares a job that repeats. Its workers enqueue each run themselves, when the previous one has succeeded or is
     * set aside. The value of a run is its planned time. After an outage, only the first missed run happens.
     *
     * @param schedule returns the first run after the given time. It can be called more than once, on any node
     */
    public static WorkQueue<Instant> repeating(String name, UnaryOperator<Instant> schedule) {
        Codec<Instant> times = Codec.of(
                time -> ("\"" + time + "\"").getBytes(UTF_8),
                json -> Instant.parse(new String(json, UTF_8).replace("\"", "")));
        var rows = new QueueRows(requireName(name), Objects.requireNonNull(schedule, "schedule"));
        return new WorkQueue<>(rows, QueuePolicy.DEFAULT, times);
    }

    private static String requireName(String name) {
        checkArgument(
                NAME.matcher(name).matches(),
                "the name of a queue must have 1 to 100 ASCII letters, digits, dots, hyphens and underscores");
        return name;
    }

    /**
     * Returns the same queue with another number of attempts, after which an item is set aside.
     *
     * @param count 1 to 1,000,000. The default is 20, which takes about eight hours with the default pauses
     */
    public WorkQueue<T> attempts(int count) {
        AllowedRange.require("attempts", count, 1, 1_000_000);
        return with(new QueuePolicy(policy.leaseMillis(), count, policy.firstPauseMillis(), policy.pauseMillisMax()));
    }

    /**
     * Returns the same queue with other pauses after a failure. Each pause is twice as long as the previous one.
     *
     * @param first from 1 ms. The default is one second
     * @param longest up to 30 days. The default is one hour
     */
    public WorkQueue<T> pauses(Duration first, Duration longest) {
        AllowedRange.require("longest pause", longest, Duration.ofMillis(1), Duration.ofDays(30));
        AllowedRange.require("first pause", first, Duration.ofMillis(1), longest);
        return with(new QueuePolicy(policy.leaseMillis(), policy.attemptsMax(), first.toMillis(), longest.toMillis()));
    }

    /**
     * Returns the same queue with another lease. If a node falls silent for this time, others take its items. It does
     * not limit a handler, because the node renews the lease.
     *
     * @param time 1 second to 1 day. The default is 10 seconds
     */
    public WorkQueue<T> lease(Duration time) {
        AllowedRange.require("lease", time, Duration.ofSeconds(1), Duration.ofDays(1));
        return with(new QueuePolicy(
                (int) time.toMillis(), policy.attemptsMax(), policy.firstPauseMillis(), policy.pauseMillisMax()));
    }

    private WorkQueue<T> with(QueuePolicy other) {
        return new WorkQueue<>(rows, other, values);
    }

    /** Returns the queue's name. */
    public String name() {
        return rows.keys().name();
    }

    @Override
    public String toString() {
        return name();
    }

    /** Returns the id. Without one, the serial serves as the id. Without a time, the item is due on each clock. */
    String enqueue(UpdateAttempt update, @Nullable String id, T value, @Nullable Instant due) {
        UUID serial = UUID.randomUUID();
        byte[] bytes = CallFailures.requireSize(
                "a value of the queue " + name(),
                JsonCodecs.encodeReadable(values, Objects.requireNonNull(value, "value")),
                StoredItem.VALUE_BYTES_MAX);
        var place = new ItemPlace(
                due == null ? ItemPlace.Section.READY : ItemPlace.Section.TIMED,
                due == null ? QueueRunner.dayMicros() : QueueTime.microsOf(due),
                id == null ? serial.toString() : requireId(id));
        rows.enqueue(update, StoredItem.of(place, serial, bytes));
        return place.id();
    }

    boolean cancel(UpdateAttempt update, String id) {
        return rows.cancel(update, requireId(id));
    }

    boolean retry(UpdateAttempt update, String id) {
        return rows.retry(update, requireId(id), QueueRunner.dayMicros());
    }

    boolean finish(UpdateAttempt update, StoredItem item) {
        boolean isPresent = rows.finish(update, item);
        if (isPresent) {
            rows.repeatAfter(update, item, QueueRunner.dayMicros());
        }
        return isPresent;
    }

    List<QueueItem<T>> itemsOf(List<LeasedItem> items) {
        return items.stream().map(item -> new QueueItem<>(this, item)).toList();
    }

    T decode(byte[] value) {
        TableJson<T> json = JsonCodecs.formatOf(values);
        try {
            return json == null ? values.decode(value.clone()) : json.decodeUnlessRenamed(value);
        } catch (IllegalArgumentException refused) {
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    "an item of the queue " + name() + ": " + refused.getMessage(),
                    refused);
        }
    }

    private static String requireId(String id) {
        checkArgument(
                !id.isEmpty() && UTF_8.newEncoder().canEncode(id), "the id of an item must be valid Unicode text");
        CallFailures.requireSize("the id of an item", id.getBytes(UTF_8), ID_BYTES_MAX);
        return id;
    }
}
