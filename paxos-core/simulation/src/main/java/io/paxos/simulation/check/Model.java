// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.check;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object. The simulator searches for an order of concurrent
 * operations in which this model produces their recorded outputs.
 *
 * <p>All methods must be pure functions. States must be immutable, with {@code equals} and {@code hashCode} by content,
 * because the search skips states that it has seen. Inputs need {@code equals} too.
 *
 * <p>A state and an input must determine the next state. To model a nondeterministic object, use the set of its
 * possible states as the state.
 *
 * <p>{@link #needs}, {@link #makes}, {@link #asksFor}, {@link #rises} and {@link #mayLead} are optional hints that
 * speed up the search. A wrong hint can cause a wrong verdict.
 *
 * @param <S> states
 * @param <I> inputs
 * @param <O> outputs
 */
public interface Model<S, I, O> {
    /** The default key of all inputs. */
    String WHOLE = "(all)";

    /** Returns the state of each key before its first operation. */
    S initial();

    /**
     * Applies one operation to a state.
     *
     * @param output the recorded output; null if it is unknown, in which case every output is possible
     * @return the next state, or null if the output is impossible in this state
     */
    @Nullable
    S step(S state, I input, @Nullable O output);

    /**
     * Returns the state at an agreed time. Override this method if the state machine reads
     * {@link io.paxos.model.Entry#agreedTimeMillis}. Remove what has expired, and keep the time in the state if
     * {@link #step} needs it:
     * <pre>{@code
     * public Hold atTime(Hold hold, long now) {
     *     return now < hold.endMillis() ? new Hold(hold.owner(), hold.endMillis(), now) : new Hold("", 0, now);
     * }
     * }</pre>
     *
     * <p>The checker calls it before each step in the log's order. A query gets the time of the last command before it,
     * of any key. Only the log assigns times, so a model that uses them must accept the log's order.
     *
     * @param agreedTimeMillis never less than in the previous call for this key
     * @return the unchanged state by default
     */
    default S atTime(S state, long agreedTimeMillis) {
        return state;
    }

    /**
     * Returns whether the operation is read-only in every state that allows its output. Examples are a read and a
     * failed compare-and-set. A write is never read-only, even if it writes the current value. The default, false, is
     * always safe but slows the search.
     *
     * @param output the recorded output, or null if it is unknown
     */
    default boolean changesNothing(I input, @Nullable O output) {
        return false;
    }

    /**
     * Returns the only state that allows this output, such as the value that a read returned. If
     * {@link #rises} returns an order, any state that compares as equal in that order suffices.
     *
     * @param output the recorded output, or null if it is unknown
     * @return null by default, and if several states allow the output
     */
    default @Nullable S needs(I input, @Nullable O output) {
        return null;
    }

    /**
     * Returns the state that this input produces whenever it changes the state, such as the written value.
     *
     * @return null by default, and if the result depends on the previous state
     */
    default @Nullable S makes(I input) {
        return null;
    }

    /**
     * Returns the only state that this input treats specially, such as the value that a compare-and-set expects. States
     * from {@link #needs} need not be repeated. The search uses this hint only if {@link #makes} covers all writes.
     *
     * @return null by default, and if the input treats all states alike
     */
    default @Nullable S asksFor(I input) {
        return null;
    }

    /**
     * Returns a comparator under which the state only grows: each input leaves the state unchanged or makes it strictly
     * greater. For a counter without negative additions, that is the natural order of its values.
     *
     * @param inputs all inputs of one key
     * @return null by default, and if no such order exists
     */
    default @Nullable Comparator<? super S> rises(List<I> inputs) {
        return null;
    }

    /**
     * Returns whether further operations can change {@code state} into {@code needed}. For an append-only list,
     * {@code state} must be a prefix of {@code needed}. The search calls this only if {@link #rises} returns a
     * comparator.
     *
     * @param needed a result of {@link #needs} that is not below {@code state} according to that comparator
     * @return true by default, and if the answer is unknown
     */
    default boolean mayLead(S state, S needed) {
        return true;
    }

    /**
     * Returns the independent part of the object that an input touches. Each part starts from {@link #initial()}. Keys
     * need {@code equals} and {@code hashCode} by content.
     *
     * <p>A history is linearizable exactly if each key's history is (Herlihy and Wing 1990, theorem 1). Many small
     * searches are much faster than one large search (Horn and Kroening 2015).
     *
     * @return {@link #WHOLE} by default
     */
    default Object key(I input) {
        return WHOLE;
    }
}
