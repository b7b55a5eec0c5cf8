// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.internal.base.Causes;
import io.paxos.internal.base.LossyValueException;
import io.paxos.typed.Utf8Text.Fallback;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and compares the states of a {@link ValueMachine} between its snapshots. A failure of the codec must not fail
 * a command, so the methods return null instead. The next snapshot reports that failure.
 */
final class StateBytes<S> {
    /** Upper bound of the heap for a small state and its copies. */
    private static final long SMALL_HEAP_BYTES_MAX = 64 << 20;

    /** The heap must be this many times as large as a state and its copies. */
    private static final int HEAP_FACTOR_MIN = 8;

    /** Number of comparisons that must agree before an encoding counts as stable. */
    private static final int ROUNDS = 16;

    private final Codec<S> codec;
    private final ValueSnapshots<S> snapshots;

    StateBytes(Codec<S> codec, ValueSnapshots<S> snapshots) {
        this.codec = codec;
        this.snapshots = snapshots;
    }

    /** Returns whether the state is estimated to be so small that commands can wait for its encoding. */
    boolean isSmall(S state) {
        return fitsInto(SMALL_HEAP_BYTES_MAX, state);
    }

    /** Returns whether further copies of the state are no risk for the heap. */
    boolean fitsIntoHeap(S state) {
        return fitsInto(Long.MAX_VALUE, state);
    }

    private boolean fitsInto(long bytesMax, S state) {
        return snapshots.heapBytesFor(state)
                <= Math.min(bytesMax, Runtime.getRuntime().maxMemory() / HEAP_FACTOR_MIN);
    }

    byte @Nullable [] encode(S state) {
        return encodeWith(codec::encode, state);
    }

    byte @Nullable [] encodeWith(Function<? super S, byte[]> encoder, S state) {
        return orNull(() -> encoder.apply(state));
    }

    /** Leaves the array unchanged. */
    @Nullable
    S decode(byte[] bytes) {
        return orNull(() -> codec.decode(bytes.clone()));
    }

    @Nullable
    S copyOf(S state) {
        return orNull(() -> codec.decode(codec.encode(state)));
    }

    /**
     * Returns the length of the encoding, or 0 if the codec fails for another reason than a loss.
     *
     * @throws LossyValueException if the state would not be read back equal
     */
    int measure(S state) {
        try {
            return Fallback.KEEP.during(() -> codec.encode(state)).length;
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError refused) {
            LossyValueException loss = Causes.find(refused, LossyValueException.class);
            if (loss != null) {
                throw loss;
            }
            return 0;
        }
    }

    /**
     * Returns whether the state certainly differs from its earlier encoding. Other bytes alone prove nothing, because a
     * codec may add a time or a random number. So both encodings are decoded and encoded again, several times.
     */
    boolean hasChanged(byte[] earlier, S state) {
        byte[] present = encode(state);
        if (present == null || Arrays.equals(earlier, present)) {
            return false;
        }
        byte[] first = encodeAgain(earlier);
        byte[] second = encodeAgain(present);
        boolean differs = first != null && second != null && !Arrays.equals(first, second);
        for (int round = 0; round < ROUNDS && differs; round++) {
            differs = Arrays.equals(first, encodeAgain(earlier)) && Arrays.equals(second, encodeAgain(present));
        }
        return differs;
    }

    private byte @Nullable [] encodeAgain(byte[] bytes) {
        S state = decode(bytes);
        return state == null ? null : encode(state);
    }

    private static <T> @Nullable T orNull(Supplier<T> conversion) {
        try {
            return Fallback.KEEP.during(conversion);
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError refused) {
            return null;
        }
    }
}
