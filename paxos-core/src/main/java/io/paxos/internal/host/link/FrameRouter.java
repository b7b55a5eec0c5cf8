// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.FoundingId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the local replica that a frame is for. A frame never creates a directory. Any thread may route frames.
 *
 * @param <T> what receives the frames of one group
 */
final class FrameRouter<T> {
    private record Route<T>(FoundingId founding, T receiver) {}

    private final GroupTable<Route<T>> routes = new GroupTable<>();

    /** Returns the frame as a replica of the group sends it between hosts. Group 0 returns it to a node's form. */
    static MessageFrame inGroup(int group, MessageFrame frame) {
        return new MessageFrame(frame.founding(), group, frame.sender(), frame.boot(), frame.message());
    }

    /** Adds a group above 0. One thread at a time may add and remove. */
    void add(int group, FoundingId founding, T receiver) {
        routes.set(group, new Route<>(founding, receiver));
    }

    /** Removes the group, unless it has another receiver by now. */
    void remove(int group, T receiver) {
        Route<T> route = routes.get(group);
        if (route != null && route.receiver.equals(receiver)) {
            routes.set(group, null);
        }
    }

    /** Returns the receivers, in the order of their groups. */
    List<T> receivers() {
        return routes.toMap().values().stream().map(Route::receiver).toList();
    }

    /**
     * Returns the receiver, or null if the frame must be dropped. A new replica adopts the first founding that it
     * receives. So only frames of the expected founding pass, besides the first request of a new replica.
     */
    @Nullable
    T receiverOf(MessageFrame frame) {
        Route<T> route = routes.get(frame.group());
        if (route == null) {
            return null;
        }
        boolean isFirstRequest = frame.founding().isNone() && frame.message() instanceof Message.FollowRequest;
        return isFirstRequest || frame.founding().equals(route.founding) ? route.receiver : null;
    }
}
