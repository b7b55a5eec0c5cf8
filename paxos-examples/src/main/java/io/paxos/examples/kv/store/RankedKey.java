// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import java.util.Arrays;
import java.util.Comparator;

/** An entry of an index that orders keys by a number, such as a deadline or a hash. */
@SuppressWarnings("ArrayRecordComponent") // compared by ORDER only
record RankedKey(long rank, byte[] key) {

    static final Comparator<RankedKey> ORDER = (one, other) ->
            one.rank != other.rank ? Long.compare(one.rank, other.rank) : Arrays.compareUnsigned(one.key, other.key);
}
