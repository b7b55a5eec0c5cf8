// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.MembershipChange;
import io.paxos.MembershipStatus;
import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The arguments of a command that changes the membership. Servers and the command line use this parser. */
public final class MemberRequest {

    private static final long VERSION_MAX = 999_999_999_999_999_999L;
    private static final Pattern SIZES = Pattern.compile("(\\d{1,9})[,/](\\d{1,9})");

    private final RequestWords words;
    private final List<UnaryOperator<MembershipChange>> edits = new ArrayList<>();
    private long baseVersion;
    private @Nullable Duration timeout;

    private MemberRequest(List<String> words) {
        this.words = new RequestWords(words);
    }

    /**
     * Parses a subcommand, its arguments, and {@code [QUORUMS sizes] [BASE version] [FORCE] [WAIT millis]}.
     *
     * @throws IllegalArgumentException with a message that names the invalid word
     */
    public static MemberRequest parse(List<String> words) {
        MemberRequest request = new MemberRequest(words);
        request.edits.add(request.parseEdit());
        while (request.words.hasNext()) {
            request.parseOption();
        }
        return request;
    }

    /** Parses {@code majority}, {@code 4,2} or {@code 4/2}. */
    public static QuorumSystem quorumsOf(String text) {
        if (text.equalsIgnoreCase("majority")) {
            return new QuorumSystem.Majority();
        }
        Matcher sizes = SIZES.matcher(text);
        checkArgument(sizes.matches(), "'" + text + "' is neither majority nor two sizes such as 4,2");
        return new QuorumSystem.FlexibleSizes(Integer.parseInt(sizes.group(1)), Integer.parseInt(sizes.group(2)));
    }

    boolean hasBaseVersion() {
        return baseVersion != 0;
    }

    Duration timeoutOr(Duration fallback) {
        return timeout == null ? fallback : timeout;
    }

    /** Builds the change. It applies to the membership version given with {@code BASE}, or else to {@code current}. */
    MembershipChange toChange(MembershipStatus current) {
        MembershipChange change = MembershipChange.from(current);
        for (UnaryOperator<MembershipChange> edit : edits) {
            change = edit.apply(change);
        }
        return hasBaseVersion() ? change.baseVersion(baseVersion) : change;
    }

    private UnaryOperator<MembershipChange> parseEdit() {
        String name = words.next("a subcommand");
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "ADD" -> parseAdd();
            case "REMOVE" -> parseEditOfNode(MembershipChange::remove);
            case "REPLACE" -> parseReplace();
            case "PROMOTE" -> parseEditOfNode(MembershipChange::promote);
            case "DEMOTE" -> parseEditOfNode(MembershipChange::demote);
            case "SET" -> parseSet();
            case "QUORUMS" -> parseQuorums();
            default ->
                throw new IllegalArgumentException(
                        "'" + name + "' is none of LIST, ADD, REMOVE, REPLACE, PROMOTE, DEMOTE, SET, QUORUMS");
        };
    }

    private UnaryOperator<MembershipChange> parseEditOfNode(
            BiFunction<MembershipChange, NodeId, MembershipChange> edit) {
        NodeId node = words.nextNode();
        return change -> edit.apply(change, node);
    }

    private UnaryOperator<MembershipChange> parseAdd() {
        NodeId node = words.nextNode();
        String address = words.nextAddress(node);
        if (words.accept("WITNESS")) {
            return change -> change.addWitness(node, address);
        }
        if (words.accept("LEARNER")) {
            return change -> change.addLearner(node, address);
        }
        return change -> change.add(node, address);
    }

    private UnaryOperator<MembershipChange> parseReplace() {
        NodeId node = words.nextNode();
        if (!words.hasArgumentBefore("QUORUMS|BASE|FORCE|WAIT")) {
            return change -> change.replace(node);
        }
        NodeId successor = words.nextNode();
        String address = words.nextAddress(successor);
        return change -> change.replace(node, successor, address);
    }

    private UnaryOperator<MembershipChange> parseSet() {
        Map<NodeId, Address> voters = AddressList.parseByNode("cluster", words.next("the list of voters"));
        checkArgument(
                voters.size() <= Membership.VOTERS_MAX,
                "cluster: " + voters.size() + " members are outside the allowed range 1.." + Membership.VOTERS_MAX);
        voters.forEach((node, address) -> edits.add(change -> change.address(node, address.toString())));
        return change -> change.voters(voters.keySet());
    }

    private UnaryOperator<MembershipChange> parseQuorums() {
        QuorumSystem quorums = quorumsOf(words.next("the quorum system"));
        return change -> change.quorums(quorums);
    }

    private void parseOption() {
        String name = words.next("an option");
        switch (name.toUpperCase(Locale.ROOT)) {
            case "QUORUMS" -> edits.add(parseQuorums());
            case "FORCE" -> edits.add(MembershipChange::force);
            case "BASE" -> baseVersion = words.nextNumber("the base version", VERSION_MAX);
            case "WAIT" -> timeout = words.nextWait();
            default -> throw new IllegalArgumentException("'" + name + "' is none of QUORUMS, BASE, FORCE, WAIT");
        }
    }
}
