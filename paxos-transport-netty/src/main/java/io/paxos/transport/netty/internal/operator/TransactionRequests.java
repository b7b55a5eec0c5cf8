// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.ClusterLayout;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers the requests of {@code TRANSACTION}. The field {@code kind} begins each row of the listing. */
public final class TransactionRequests {
    /** The command line waits ten seconds, and a request has up to three waits. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Maximum number of rows of each kind. The row of the totals counts all. */
    private static final int ROWS_MAX = 200;

    private static final int NUMBERS_SHOWN_MAX = 8;

    private TransactionRequests() {}

    static CompletableFuture<Optional<MemberListing>> list(PaxosHost<?> host, boolean isConfirmed) {
        ClusterLayout layout = host.layout();
        if (layout.hosts().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        SortedMap<Integer, String> all = new TreeMap<>();
        layout.groups().forEach(group -> all.put(group.number(), "the placement has no quorum for this host"));
        var nothing = new TransactionListing(List.of(), List.of(), List.of(), all);
        Map<String, String> summary = fields(
                "version groups seen_by confirmed library",
                layout.revision(),
                all.size(),
                host.node(),
                MemberListing.yesOrNo(isConfirmed),
                LibraryVersion.TEXT);
        return (isConfirmed
                        ? RunningServers.of(host).listTransactions(TIMEOUT)
                        : CompletableFuture.completedFuture(nothing))
                .exceptionally(failed -> nothing)
                .thenApply(listing -> Optional.of(new MemberListing(summary, rowsOf(listing))));
    }

    private static List<Map<String, String>> rowsOf(TransactionListing listing) {
        List<Map<String, String>> rows = new ArrayList<>();
        rows.add(fields(
                "kind locks transactions outboxes uncovered",
                "total",
                listing.locks().size(),
                listing.transactions().size(),
                listing.outboxes().size(),
                listing.uncoveredGroups().size()));
        listing.locks().stream()
                .limit(ROWS_MAX)
                .forEach(lock -> rows.add(fields(
                        "kind group hash_slots age_s coordinator transaction coordinator_state",
                        "lock",
                        lock.group(),
                        lock.hashSlots().isEmpty() ? "all" : textOf(lock.hashSlots()),
                        lock.age().toSeconds(),
                        lock.coordinator(),
                        lock.transaction(),
                        lock.coordinatorState().name().toLowerCase(Locale.ROOT))));
        listing.transactions().stream()
                .limit(ROWS_MAX)
                .forEach(open -> rows.add(fields(
                        "kind coordinator transaction step age_s waits_for",
                        "transaction",
                        open.coordinator(),
                        open.id(),
                        open.step(),
                        open.age().toSeconds(),
                        textOf(open.awaitedGroups()))));
        listing.outboxes().stream()
                .limit(ROWS_MAX)
                .forEach(outbox -> rows.add(fields(
                        "kind group messages age_s full held",
                        "outbox",
                        outbox.group(),
                        outbox.messages(),
                        outbox.age().toSeconds(),
                        MemberListing.yesOrNo(outbox.isFull()),
                        MemberListing.yesOrNo(outbox.isHeld()))));
        listing.uncoveredGroups().entrySet().stream()
                .limit(ROWS_MAX)
                .forEach(group -> rows.add(fields(
                        "kind group reason", "uncovered", group.getKey(), LayoutRequest.encode(group.getValue()))));
        return rows;
    }

    /** @param names separated by spaces */
    private static Map<String, String> fields(String names, Object... values) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String name : names.split(" ", -1)) {
            fields.put(name, values[fields.size()].toString());
        }
        return fields;
    }

    private static String textOf(List<Integer> numbers) {
        String shown =
                numbers.stream().limit(NUMBERS_SHOWN_MAX).map(String::valueOf).collect(Collectors.joining(","));
        return numbers.size() > NUMBERS_SHOWN_MAX ? shown + ",..." : shown;
    }

    /** Prints a table for each kind of row. Returns whether the listing covers all groups. */
    public static boolean print(MemberListing listing, PrintWriter out) {
        Map<String, String> total = listing.members().get(0);
        out.println("old locks " + total.get("locks") + ", open transactions " + total.get("transactions")
                + ", outboxes in use " + total.get("outboxes") + ", uncovered groups " + total.get("uncovered") + " of "
                + listing.summary().get("groups") + ", " + listing.source());
        Map<String, List<Map<String, String>>> tables = new LinkedHashMap<>();
        for (Map<String, String> row :
                listing.members().subList(1, listing.members().size())) {
            Map<String, String> cells = new LinkedHashMap<>(row);
            cells.computeIfPresent("reason", (name, text) -> FailureText.printable(LayoutRequest.decode(text)));
            tables.computeIfAbsent(row.get("kind"), kind -> new ArrayList<>()).add(cells);
        }
        tables.values().forEach(rows -> {
            out.println();
            new MemberListing(Map.of(), rows).printTable(out);
            if (rows.size() == ROWS_MAX) {
                out.println("only the first " + ROWS_MAX + " are shown");
            }
        });
        listing.members().stream()
                .filter(row -> row.getOrDefault("coordinator_state", "").matches("forgotten|missing"))
                .map(row -> "a restore or a deletion has left a lock: paxos-kv transaction resolve " + row.get("group")
                        + " --coordinator " + row.get("coordinator"))
                .distinct()
                .forEach(out::println);
        out.flush();
        return "0".equals(total.get("uncovered"));
    }

    static CompletableFuture<MemberReply> resolve(PaxosHost<?> host, LayoutGoal.ResolveLocks goal, boolean isCheck) {
        if (isCheck) {
            return CompletableFuture.completedFuture(MemberReply.invalid("RESOLVE ends at once, and has no CHECK"));
        }
        try {
            return RunningServers.of(host)
                    .resolveTransactions(goal.group(), goal.coordinator(), TIMEOUT)
                    .handle((count, failure) -> failure == null ? replyTo(goal, count) : replyTo(failure));
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.completedFuture(MemberReply.invalid(String.valueOf(invalid.getMessage())));
        }
    }

    private static MemberReply replyTo(LayoutGoal.ResolveLocks goal, int count) {
        return MemberReply.done("removed " + count + (count == 1 ? " lock" : " locks") + " of coordinator "
                + goal.coordinator() + " from group " + goal.group()
                + (count == 0 ? "" : ". Atomicity may be broken, so check the data"));
    }

    private static MemberReply replyTo(Throwable failure) {
        return failure instanceof PaxosException refused && !refused.mayHaveBeenApplied()
                ? MemberReply.failed(String.valueOf(failure.getMessage()))
                : MemberReply.of(MemberReply.Kind.OPEN, "UNKNOWN " + failure.getMessage());
    }
}
