// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.message.Frame;
import io.paxos.message.Message;
import io.paxos.model.FoundingId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the local replica that a frame is for. A frame never creates a replica. Any thread may route frames.
 *
 * @param <T> what receives the frames of one group
 */
final class FrameRouter<T> {
    private record Route<T>(int group, FoundingId founding, T receiver) {}

    /** The routes in ascending order of their groups. The search uses an array, because it needs few cache lines. */
    private static final class Table<T> {
        private final List<Route<T>> routes;
        private final int[] groups;

        Table(List<Route<T>> routes) {
            this.routes = routes;
            this.groups = routes.stream().mapToInt(Route::group).toArray();
        }

        int indexOf(int group) {
            return Arrays.binarySearch(groups, group);
        }
    }

    /** Replaced as a whole, so that routing needs no lock. */
    private volatile Table<T> table = new Table<>(List.of());

    /** Returns the frame as a replica of the group sends it between hosts. Group 0 returns it to a node's form. */
    static Frame inGroup(int group, Frame frame) {
        return new Frame(frame.founding(), group, frame.sender(), frame.boot(), frame.message());
    }

    /** Adds a group above 0. One thread at a time may add and remove. */
    void add(int group, FoundingId founding, T receiver) {
        List<Route<T>> next = new ArrayList<>(table.routes);
        Route<T> route = new Route<>(group, founding, receiver);
        int index = table.indexOf(group);
        if (index >= 0) {
            next.set(index, route);
        } else {
            next.add(-index - 1, route);
        }
        table = new Table<>(next);
    }

    /** Removes the group, unless it has another receiver by now. */
    void remove(int group, T receiver) {
        List<Route<T>> next = new ArrayList<>(table.routes);
        next.removeIf(route -> route.group == group && route.receiver.equals(receiver));
        table = new Table<>(next);
    }

    /**
     * Returns the receiver, or null if the frame must be dropped. A new replica adopts the first founding that it
     * receives. So only frames of the expected founding pass, besides the first request of a new replica.
     */
    @Nullable
    T receiverOf(Frame frame) {
        Table<T> current = table;
        int index = current.indexOf(frame.group());
        if (index < 0) {
            return null;
        }
        Route<T> route = current.routes.get(index);
        boolean isFirstRequest = frame.founding().isNone() && frame.message() instanceof Message.FollowRequest;
        return isFirstRequest || frame.founding().equals(route.founding) ? route.receiver : null;
    }
}
