// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

/**
 * A situation that recovery finds at startup and looks up in the {@link RecoveryTable}. The log file (segment) matters
 * only in a usable directory, and the record only in a usable segment.
 *
 * @param directory the state of the directory
 * @param segment the state of the segment file
 * @param place whether the segment is the last one
 * @param record the content where a record is expected
 * @param proof whether that record is known to have been forced (fsynced)
 */
record RecoveryCase(DirectoryState directory, SegmentState segment, Place place, RecordState record, Proof proof) {

    /** Returns the case for a finding about a segment file, rather than about one of its records. */
    static RecoveryCase inSegment(SegmentState state, Place place) {
        return new RecoveryCase(DirectoryState.ACTIVATED, state, place, RecordState.WHOLE, Proof.NONE);
    }

    /**
     * The state of the directory. It is <em>activated</em> once the cluster's bootstrap (founding) is complete on this
     * node.
     */
    enum DirectoryState {
        EMPTY,
        IDENTITY_MISSING,
        LOCKED,
        IDENTITY_DAMAGED,
        IDENTITY_NEWER,
        OTHER_OWNER,
        NOT_ACTIVATED,
        ACTIVATED
    }

    /** The state of a segment file. */
    enum SegmentState {
        WHOLE("whole"),
        HEADER_DAMAGED("header damaged"),
        NEWER("newer format"),
        MISNAMED("name of another sequence"),
        FOREIGN("other cluster, node, incarnation or founding"),
        MISSING("missing");

        final String description;

        SegmentState(String description) {
            this.description = description;
        }

        /** Classifies a segment by the failure to decode its header. */
        static SegmentState ofUnreadable(JournalException unreadable) {
            return switch (unreadable.kind()) {
                case UNSUPPORTED -> NEWER;
                case FOREIGN -> MISNAMED;
                default -> HEADER_DAMAGED;
            };
        }
    }

    /** The position of a segment in the log. */
    enum Place {
        /** Another segment follows. */
        FOLLOWED,
        LAST
    }

    /** The content where the next record is expected. */
    enum RecordState {
        WHOLE,
        END_OF_FILE,
        ZEROS,
        /** Bytes of an older generation of the file. */
        OLD_BYTES,
        HEADER_CUT,
        HEADER_DAMAGED,
        OUT_OF_SEQUENCE,
        PAYLOAD_CUT,
        PAYLOAD_DAMAGED,
        NEWER,
        /** An intact record that contradicts earlier records. */
        IMPOSSIBLE
    }

    /** Whether a later record, a segment header or the {@link Identity} file proves that the record was forced. */
    enum Proof {
        NONE,
        FORCED
    }
}
