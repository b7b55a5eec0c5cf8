// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.session.SessionTable;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Hashes the applied values, the session table's <em>verdicts</em> (whether each command was applied or skipped), and
 * the results and events of the state machine.
 *
 * <p>Members compare the hashes of the current <em>interval</em>: the slots since the last regular comparison.
 *
 * <p>The <em>chain</em> is one more hash, which covers all slots. This version only stores it in snapshots. Older
 * library versions (wire format 1) read it from there, extend it and compare it. So its computation must not change.
 */
public final class StateHashChain {

    /**
     * The hash of the results in the current interval so far.
     *
     * @param value empty if some of these results are unknown
     * @param isInherited see {@link StateDigest#isInherited}
     */
    public record ResultsHash(OptionalLong value, boolean isInherited) {
        public static final ResultsHash UNKNOWN = new ResultsHash(OptionalLong.empty(), false);
    }

    private final CRC32C resultsChecksum = new CRC32C();
    private long chainHash;
    private long intervalLogHash;
    private long intervalResultsHash;
    private boolean intervalComplete;
    private boolean resultsComplete;
    private boolean resultsInherited;

    /**
     * @param chainHash the chain so far
     * @param atIntervalStart whether the next slot is the first of its interval
     */
    StateHashChain(long chainHash, boolean atIntervalStart) {
        this.chainHash = chainHash;
        this.intervalComplete = atIntervalStart;
        this.resultsComplete = intervalComplete;
    }

    void addVerdict(SessionTable.Verdict verdict) {
        resultsChecksum.update(verdict.code());
        intervalLogHash = 31 * intervalLogHash + verdict.code();
    }

    void addResult(byte[] result) {
        resultsChecksum.update(result, 0, result.length);
    }

    /** Includes their lengths, so that the hash shows where each event ends. */
    void addEvents(List<byte[]> events) {
        for (int i = 0; i < events.size(); i++) {
            intervalResultsHash = 31 * intervalResultsHash + events.get(i).length + 1;
            addResult(events.get(i));
        }
    }

    /** Leaves out the hash of this interval's results. */
    void omitResults() {
        resultsComplete = false;
    }

    public ResultsHash results() {
        return new ResultsHash(
                resultsComplete ? OptionalLong.of(intervalResultsHash) : OptionalLong.empty(), resultsInherited);
    }

    /** Continues with the hash that an earlier process had after the same slot, if that is known. */
    void continueResults(ResultsHash earlier) {
        if (!resultsComplete && earlier.value().isPresent()) {
            intervalResultsHash = earlier.value().getAsLong();
            resultsComplete = true;
            resultsInherited = earlier.isInherited();
        }
    }

    /** Ends a slot whose value has this checksum. */
    void endSlot(long slot, int checksum) {
        chainHash = mix(mix(chainHash, slot), ((long) checksum << 32) | resultsChecksum.getValue());
        intervalLogHash = mix(intervalLogHash, checksum);
        intervalResultsHash = mix(intervalResultsHash, resultsChecksum.getValue());
        resultsChecksum.reset();
    }

    /** Returns the chain: the hash of all slots so far. */
    long value() {
        return chainHash;
    }

    /**
     * Returns the hashes to compare. Omits the interval's hashes if a snapshot replaced some of the interval's slots.
     *
     * @param release the state machine's version, from {@link Application#release()}
     * @param state the state machine's own hash of its state, if it provides one
     */
    StateDigest digest(long slot, int release, OptionalLong state) {
        return new StateDigest(
                slot,
                release,
                intervalComplete ? OptionalLong.of(intervalLogHash) : OptionalLong.empty(),
                results().value(),
                state,
                resultsInherited);
    }

    void beginInterval() {
        intervalLogHash = 0;
        intervalResultsHash = 0;
        intervalComplete = true;
        resultsComplete = true;
        resultsInherited = false;
    }

    /** Adds a number to a hash, with the SplitMix64 function (Steele, Lea and Flood, 2014). */
    private static long mix(long hash, long input) {
        long z = (hash ^ input) + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
