// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The driver's view of the application's state machine. The applying thread makes one call at a time. */
@FunctionalInterface
public interface Application {

    /** Applies an entry and returns its result, never null. Any exception makes it a failed command. */
    byte[] apply(Entry entry);

    /** Returns whether the state is as before the command that has these events, and has just thrown. */
    default boolean hasUndone(EmittedEvents events, Throwable thrown) {
        return false;
    }

    /** Throws if the command must not enter the log. Unlike the other methods, any thread may call it at any time. */
    default void validate(byte[] command) {}

    /**
     * Returns the version number of the state machine's behaviour, from 0. Members compare results and digests only if
     * their numbers are equal.
     */
    default int release() {
        return 0;
    }

    /** Returns the lowest release that can apply a valid command. Any thread may call it at any time. */
    default int requiredRelease(byte[] command) {
        return 0;
    }

    /** Whether {@link #apply} never blocks and takes at most a few tens of microseconds. */
    default boolean appliesQuickly() {
        return false;
    }

    /**
     * Returns a hash of the state that is equal on all replicas, or empty. Called periodically, so it must be cheap.
     */
    default OptionalLong digest() {
        return OptionalLong.empty();
    }

    /**
     * Captures the current state.
     *
     * @throws UnsupportedOperationException if the application does not support snapshots; the node tries again later
     */
    default CapturedState capture() {
        throw new UnsupportedOperationException("this application takes no snapshots");
    }

    /** Returns false if a snapshot of the present state may exhaust the heap. An optional one is then left out. */
    default boolean hasHeapForSnapshot() {
        return true;
    }

    /** Like {@link #capture()}, in a format that every member with the agreed release reads. */
    default CapturedState capture(int agreedRelease) {
        return capture();
    }

    /**
     * Replaces the whole state with one that this member or another one captured.
     *
     * @throws IOException if the input is truncated or malformed
     */
    default void restore(DataInput in) throws IOException {
        throw new UnsupportedOperationException("this application takes no snapshots");
    }

    /**
     * Returns false if the state that was just restored has no digest, and may write other bytes than it was read from.
     * Their order does not count. The call can take as long as a snapshot.
     */
    default boolean writesRestoredBytes(int agreedRelease) {
        return true;
    }

    /** Returns to the state before the first command, after a failure. Returns false if that needs a restart. */
    default boolean restoreInitial() throws IOException {
        return false;
    }

    /**
     * Builds a new state, and returns the action that makes it the current one. Returns empty if the application needs
     * {@link #restore}. Like {@link #validate}, it can run during other calls.
     */
    default Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        return Optional.empty();
    }

    /** Whether the application implements {@link #keys} and {@link #retain}. */
    default boolean isKeyed() {
        return false;
    }

    /** Returns the keys of a command or query, and none for a malformed one. Any thread may call it at any time. */
    default List<byte[]> keys(byte[] command) {
        return List.of();
    }

    /** Forgets all state outside the range. Any exception stops the node. */
    default void retain(HashSlotRange range) {
        throw new UnsupportedOperationException("this application has no keys");
    }

    /** Whether the application implements {@link #check}. */
    default boolean isTransactional() {
        return false;
    }

    /** Returns why it refuses its part of a transaction, or a message. Any exception stops the node. */
    default Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
        return Optional.empty();
    }

    /** Returns for how long to keep the results of {@link #keep}, or 0 to call it never. */
    default long historyMicros() {
        return 0;
    }

    /** Returns a function that runs a read on the state of this moment, also after later slots. */
    default Consumer<Runnable> keep() {
        throw new UnsupportedOperationException("this application keeps no history");
    }
}
