// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

/**
 * The result of one page of a long job.
 *
 * @param progress the stored progress after the page
 */
@SuppressWarnings("ArrayRecordComponent") // Pages are not compared.
public record PageEnd(Kind kind, byte[] progress) {
    public static final PageEnd DONE = new PageEnd(Kind.DONE, new byte[0]);

    /** The end of a page that leaves no progress to store, because it deletes what it has passed. */
    static final PageEnd DELETED = new PageEnd(Kind.ADVANCED, new byte[0]);

    public enum Kind {
        DONE,
        ADVANCED,
        /** Another node works on the job. */
        YIELDED
    }

    public boolean isDone() {
        return kind == Kind.DONE;
    }
}
