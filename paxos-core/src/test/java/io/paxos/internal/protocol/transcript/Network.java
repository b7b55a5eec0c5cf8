// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.transcript;

import io.paxos.internal.message.Message;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Holds the messages in flight, in send order, and the cut links. A cut link drops messages at delivery time. */
final class Network {

    /**
     * A message in flight.
     *
     * @param from the sender
     * @param founding the founding id in the frame
     * @param to the receiver
     * @param message the content
     */
    record Letter(MemberId from, FoundingId founding, NodeId to, Message message) {
        String kind() {
            return message.getClass().getSimpleName();
        }

        /** Returns the slot of an accept, or 0 for other messages. */
        long slot() {
            return message instanceof Message.Accept accept ? accept.proposal().slot() : 0;
        }
    }

    /**
     * Selects messages by kind and link: {@code n1->n2}, {@code n1->*}, {@code *->n2} or {@code *->*}.
     *
     * @param from a node, or none for any
     * @param to a node, or none for any
     * @param kind a message's name, or "" for any
     * @param slot an accept's slot, or 0 for any
     */
    record Selection(NodeId from, NodeId to, String kind, long slot) {
        static final Selection ALL = new Selection(NodeId.NONE, NodeId.NONE, "", 0);

        boolean takes(Letter letter) {
            return (from.isNone() || from.equals(letter.from().node()))
                    && (to.isNone() || to.equals(letter.to()))
                    && (kind.isEmpty() || kind.equals(letter.kind()))
                    && (slot == 0 || slot == letter.slot());
        }
    }

    private record Link(NodeId from, NodeId to) implements Comparable<Link> {
        @Override
        public int compareTo(Link other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private final List<Letter> underWay = new ArrayList<>();
    private final TreeMap<String, List<Letter>> stashes = new TreeMap<>();
    private final TreeSet<Link> cuts = new TreeSet<>();

    void send(Letter letter) {
        underWay.add(letter);
    }

    List<Letter> underWay() {
        return List.copyOf(underWay);
    }

    /** Removes and returns the selected messages, in order. */
    List<Letter> take(Selection selection) {
        List<Letter> taken = underWay.stream().filter(selection::takes).toList();
        underWay.removeIf(selection::takes);
        return taken;
    }

    void stash(String name, List<Letter> letters) {
        stashes.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(letters);
    }

    /** Returns the messages stashed under this name. They remain available for further replays. */
    List<Letter> stashed(String name) {
        return List.copyOf(stashes.getOrDefault(name, List.of()));
    }

    void cut(NodeId from, NodeId to) {
        cuts.add(new Link(from, to));
    }

    void heal(NodeId from, NodeId to) {
        cuts.remove(new Link(from, to));
    }

    void healAll() {
        cuts.clear();
    }

    boolean carries(Letter letter) {
        return !cuts.contains(new Link(letter.from().node(), letter.to()));
    }
}
