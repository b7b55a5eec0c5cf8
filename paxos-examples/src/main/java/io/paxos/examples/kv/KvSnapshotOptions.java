// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeBuilder;
import io.paxos.examples.cli.OptionRange;
import picocli.CommandLine.Option;

/** The options of {@code server} for writing and fetching snapshots. */
final class KvSnapshotOptions {

    private static final long BYTES_LIMIT = 1L << 50;

    @Option(names = "--snapshot-rate", paramLabel = "BYTES", defaultValue = "0")
    private long snapshotRate;

    @Option(names = "--snapshot-write-percent", paramLabel = "N", defaultValue = "25")
    private int snapshotWritePercent;

    @Option(names = "--snapshot-retained", paramLabel = "BYTES", defaultValue = "1073741824")
    private long snapshotRetained;

    void validate() {
        OptionRange.require("--snapshot-rate", snapshotRate, 0, BYTES_LIMIT);
        OptionRange.require("--snapshot-write-percent", snapshotWritePercent, 1, 100);
        OptionRange.require("--snapshot-retained", snapshotRetained, 0, BYTES_LIMIT);
    }

    NodeBuilder applyTo(NodeBuilder node) {
        return node.snapshotFetchBytesPerSecond(snapshotRate)
                .snapshotWritePercentMax(snapshotWritePercent)
                .snapshotRetainedBytesMax(snapshotRetained);
    }
}
