// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

/** The released commits, oldest first. The data of each must open. The last one must also work as a peer. */
public enum Release {
    /** Has no membership changes. */
    FIRST("9140e4e"),
    /** Adds membership changes and backups. */
    SECOND("ff973116"),
    /** Adds stores on disk, log readers and groups. */
    THIRD("ed6c8c23"),
    /** Version 0.4.0. Adds the host log, splits, messages, transactions, commit time and witnesses. */
    FOURTH("06647cb7"),
    /** Version 0.5.0. Adds the agreed release, skipped commands, dormant replicas and version 2 of the exchange. */
    FIFTH("71c286f6"),
    /** Version 0.6.0. Adds tables, automatic joins, automatic skips and frames 7. */
    SIXTH("673c4123");

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    public String commit() {
        return commit;
    }
}
