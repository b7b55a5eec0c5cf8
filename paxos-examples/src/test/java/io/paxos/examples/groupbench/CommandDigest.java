// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

/** The state of a replica: the number of its commands, the sum of their ids, and a hash of their order. */
record CommandDigest(long count, long sum, long order) {
    static final CommandDigest EMPTY = new CommandDigest(0, 0, 0);

    CommandDigest plus(long id) {
        return new CommandDigest(count + 1, sum + id, order * 31 + id);
    }

    @Override
    public String toString() {
        return count + ":" + sum + ":" + order;
    }
}
