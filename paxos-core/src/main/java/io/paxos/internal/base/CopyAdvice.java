// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** The repair for a directory that must not vote again. Its finders know neither the node's settings nor its kind. */
public final class CopyAdvice {
    public static final String REPLACE_DIRECTORY = "Move this directory away, and start on an empty one."
            + " With automatic joins, that is all. Otherwise add join(true) or --join, and run `member replace`,"
            + " or `host replace` for a host";

    private CopyAdvice() {}
}
