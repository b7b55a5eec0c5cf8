// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.NodeBuilder;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of {@code server} and {@code witness} for current reads on followers. */
final class LocalReadOptions {

    private static final String OPTION = "--local-reads";
    private static final String ALL = "all";
    private static final String NONE = "none";

    /** Covers the rate at which chrony corrects a clock. */
    private static final int DRIFT_PARTS_PER_MILLION = 100_000;

    @Option(names = OPTION, paramLabel = "IDS")
    private @Nullable String nodes;

    void validate(NodeId self) {
        var _ = readFlags(() -> readers(self));
    }

    private List<NodeId> readers(NodeId self) {
        try {
            List<String> names = nodes == null ? List.of(NONE) : AddressList.entriesOf("the value", nodes, "n2,n3");
            String keyword = names.size() == 1 ? names.get(0).toLowerCase(Locale.ROOT) : "";
            return switch (keyword) {
                case NONE -> List.of();
                case ALL -> List.of(self);
                default -> names.stream().map(NodeId::parse).toList();
            };
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    OPTION + ": " + invalid.getMessage() + "; use all, or a list such as n2,n3", invalid);
        }
    }

    NodeBuilder applyTo(NodeBuilder node, NodeId self) {
        List<NodeId> readers = readers(self);
        return readers.isEmpty()
                ? node
                : node.leasedReads(DRIFT_PARTS_PER_MILLION).localReaders(readers);
    }
}
