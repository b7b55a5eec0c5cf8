// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command that changes hosts or groups. Servers and the command line use this parser.
 *
 * <pre>
 * HOST ADD id address [ZONE zone]      GROUP MOVE number id,id,id
 * HOST DRAIN id [FORCE]                GROUP UNPIN number
 * HOST REPLACE id                      GROUP RESTORE number|ALL path [FORCE]
 * HOST REPLACE id id address [ZONE z]  GROUP SNAPSHOT number [STALE]
 *                                      GROUP SPLIT number [AT slot|CANCEL]
 *                                      GROUP SPLIT TO count
 *                                      GROUP BACKUP path
 * TRANSACTION RESOLVE group coordinator FORCE
 * </pre>
 *
 * <p>{@code WAIT millis} may follow, and {@code CHECK}, which only reports the progress of an earlier request.
 */
public record LayoutRequest(
        LayoutGoal goal, boolean isCheck, @Nullable Duration timeout) {
    private static final int GROUP_MAX = 1_000_000;
    private static final Pattern ZONE = Pattern.compile("[!-~]{1,64}");

    /**
     * Parses the arguments of {@code HOST}.
     *
     * @throws IllegalArgumentException with a message that names the invalid word
     */
    public static LayoutRequest parseHost(List<String> arguments) {
        RequestWords words = new RequestWords(arguments);
        String name = words.next("a subcommand");
        LayoutGoal goal = switch (name.toUpperCase(Locale.ROOT)) {
            case "ADD" -> parseNewHost(words, true);
            case "DRAIN" -> new LayoutGoal.DrainHost(words.nextNode(), words.accept("FORCE"));
            case "REPLACE" -> parseReplace(words);
            default -> throw new IllegalArgumentException("'" + name + "' is none of LIST, ADD, DRAIN, REPLACE");
        };
        return withOptions(goal, words);
    }

    /** Like {@link #parseHost}, for {@code GROUP}. */
    public static LayoutRequest parseGroup(List<String> arguments) {
        RequestWords words = new RequestWords(arguments);
        String name = words.next("a subcommand");
        LayoutGoal goal = switch (name.toUpperCase(Locale.ROOT)) {
            case "MOVE" -> new LayoutGoal.MoveGroup(parseNumber(words), parseHosts(words.next("the list of hosts")));
            case "UNPIN" -> new LayoutGoal.UnpinGroup(parseNumber(words));
            case "SPLIT" -> parseSplit(words);
            case "RESTORE" ->
                new LayoutGoal.RestoreGroups(
                        words.accept("ALL") ? OptionalInt.empty() : OptionalInt.of(parseNumber(words)),
                        parsePath(words.next("the path")),
                        words.accept("FORCE"));
            case "BACKUP" -> new LayoutGoal.BackUpGroups(parsePath(words.next("the path")));
            case "SNAPSHOT" -> new LayoutGoal.SnapshotGroup(parseNumber(words), words.accept("STALE"));
            default ->
                throw new IllegalArgumentException(
                        "'" + name + "' is none of LIST, MOVE, UNPIN, SPLIT, RESTORE, BACKUP, SNAPSHOT");
        };
        return withOptions(goal, words);
    }

    /** Like {@link #parseHost}, for {@code TRANSACTION}. */
    public static LayoutRequest parseTransaction(List<String> arguments) {
        RequestWords words = new RequestWords(arguments);
        String name = words.next("a subcommand");
        checkArgument(name.equalsIgnoreCase("RESOLVE"), "'" + name + "' is none of LIST, RESOLVE");
        var goal =
                new LayoutGoal.ResolveLocks(parseNumber(words), (int) words.nextNumber("the coordinator", GROUP_MAX));
        if (!words.accept("FORCE")) {
            throw new IllegalArgumentException("this aborts the group's parts of all transactions of the coordinator."
                    + " It can break atomicity, because other groups may apply theirs; add --force to do that");
        }
        return withOptions(goal, words);
    }

    /** Returns a path or a zone as one word. Spaces, quotes and other signs are percent-encoded, as in a URL. */
    public static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("%2F", "/");
    }

    static String decode(String word) {
        try {
            return URLDecoder.decode(word.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("'" + word + "' has an invalid escape; write % as %25", malformed);
        }
    }

    private static LayoutRequest withOptions(LayoutGoal goal, RequestWords words) {
        boolean isCheck = false;
        Duration timeout = null;
        while (words.hasNext()) {
            if (words.accept("WAIT")) {
                timeout = words.nextWait();
            } else if (words.accept("CHECK")) {
                isCheck = true;
            } else {
                throw new IllegalArgumentException("'" + words.next("an option") + "' is none of WAIT, CHECK");
            }
        }
        return new LayoutRequest(goal, isCheck, timeout);
    }

    /** @param hasRole false for a successor, which inherits its role */
    private static LayoutGoal.AddHost parseNewHost(RequestWords words, boolean hasRole) {
        NodeId node = words.nextNode();
        String address = words.nextAddress(node);
        boolean isWitness = hasRole && words.accept("WITNESS");
        if (!words.accept("ZONE")) {
            return new LayoutGoal.AddHost(node, address, "", isWitness);
        }
        String zone = decode(words.next("the zone"));
        checkArgument(ZONE.matcher(zone).matches(), "zone: use 1 to 64 printable ASCII characters, without spaces");
        return new LayoutGoal.AddHost(node, address, zone, isWitness);
    }

    private static LayoutGoal parseReplace(RequestWords words) {
        NodeId node = words.nextNode();
        if (!words.hasArgumentBefore("WAIT|CHECK")) {
            return new LayoutGoal.ReturnVotes(node);
        }
        LayoutGoal.AddHost successor = parseNewHost(words, false);
        checkArgument(
                !successor.node().equals(node),
                node + " cannot succeed itself; name it once, and change its address with host add");
        return new LayoutGoal.ReplaceHost(node, successor);
    }

    private static LayoutGoal parseSplit(RequestWords words) {
        if (words.accept("TO")) {
            return new LayoutGoal.SplitUntil((int) words.nextNumber("the number of groups", HashSlots.COUNT));
        }
        int group = parseNumber(words);
        if (words.accept("AT")) {
            int boundary = (int) words.nextNumber("the hash slot", HashSlots.COUNT - 1);
            return new LayoutGoal.SplitGroup(group, OptionalInt.of(boundary));
        }
        return words.accept("CANCEL")
                ? new LayoutGoal.CancelSplit(group)
                : new LayoutGoal.SplitGroup(group, OptionalInt.empty());
    }

    private static int parseNumber(RequestWords words) {
        return (int) words.nextNumber("the group", GROUP_MAX);
    }

    private static List<NodeId> parseHosts(String list) {
        return Stream.of(list.split(",", -1)).map(NodeId::parse).toList();
    }

    private static Path parsePath(String word) {
        Path path = Path.of(decode(word));
        checkArgument(path.isAbsolute(), "'" + word + "' is not an absolute path");
        return path;
    }

    /** Returns false if the request only takes a snapshot, as {@code BGSAVE} does. A backup writes to any path. */
    public boolean changesCluster() {
        return !(goal instanceof LayoutGoal.SnapshotGroup);
    }

    /**
     * Returns whether a second execution is harmless. A second restore would discard the writes since the first, and a
     * second split without a boundary would halve the group again. A second resolution would abort newer transactions.
     */
    public boolean isRepeatable() {
        return !(goal instanceof LayoutGoal.RestoreGroups)
                && !(goal instanceof LayoutGoal.BackUpGroups)
                && !(goal instanceof LayoutGoal.ResolveLocks)
                && !(goal instanceof LayoutGoal.SplitGroup split
                        && split.boundary().isEmpty());
    }

    Duration timeoutOr(Duration fallback) {
        return timeout == null ? fallback : timeout;
    }
}
