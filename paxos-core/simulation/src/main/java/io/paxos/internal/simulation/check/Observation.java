// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.Objects;
import java.util.Optional;

/**
 * A client's request or response, as the {@link ClientOracle} receives it. Every write has a unique identity. Every
 * answer contains the version of its key, which rises with each write. A log position or a counter in the state machine
 * can serve as the version.
 */
public sealed interface Observation {
    /** The version of a key that was never written. */
    long NO_VERSION = 0;

    /** Returns the client that made the observation. */
    long client();

    /**
     * Identifies a write and all its retries.
     *
     * @param client the writing client
     * @param sequence unique for that client, in any order
     */
    record Identity(long client, long sequence) {
        @Override
        public String toString() {
            return client + "/" + sequence;
        }
    }

    /** A client is about to send a write for the first time. */
    record WriteInvoked(Identity write, Object key) implements Observation {
        public WriteInvoked {
            Objects.requireNonNull(write, "write");
            Objects.requireNonNull(key, "key");
        }

        @Override
        public long client() {
            return write.client();
        }
    }

    /**
     * A write or one of its retries was answered.
     *
     * @param write its identity
     * @param version the version that it created, above {@link #NO_VERSION}
     */
    record WriteAnswered(Identity write, long version) implements Observation {
        public WriteAnswered {
            Objects.requireNonNull(write, "write");
            requireVersion(version, NO_VERSION + 1);
        }

        @Override
        public long client() {
            return write.client();
        }
    }

    /** A write was refused and can never take effect. Do not report a timeout this way. */
    record WriteRefused(Identity write) implements Observation {
        public WriteRefused {
            Objects.requireNonNull(write, "write");
        }

        @Override
        public long client() {
            return write.client();
        }
    }

    /** A client is about to send a read. The number is unique among that client's reads. */
    record ReadInvoked(long client, long number, Object key) implements Observation {
        public ReadInvoked {
            Objects.requireNonNull(key, "key");
        }
    }

    /**
     * A read was answered.
     *
     * @param client the reading client
     * @param number as in its {@link ReadInvoked}
     * @param version the version that it saw; {@link #NO_VERSION} if the key was never written
     * @param write the write that created this version; empty exactly if the key was never written
     */
    record ReadAnswered(long client, long number, long version, Optional<Identity> write) implements Observation {
        public ReadAnswered {
            requireVersion(version, NO_VERSION);
            if (write.isPresent() != (version > NO_VERSION)) {
                throw new IllegalArgumentException("read write: " + write + " at version " + version
                        + ", but there is one exactly above version " + NO_VERSION);
            }
        }
    }

    /** A client stopped waiting for the read with this number, and ignores a late answer. */
    record ReadAbandoned(long client, long number) implements Observation {}

    private static void requireVersion(long version, long min) {
        if (version < min) {
            throw new IllegalArgumentException("version: " + version + " is less than " + min);
        }
    }
}
