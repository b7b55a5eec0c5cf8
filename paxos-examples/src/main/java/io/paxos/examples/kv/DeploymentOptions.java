// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code server} and {@code witness} for containers and service managers. */
public final class DeploymentOptions {

    @Option(names = "--listen", paramLabel = "HOST:PORT")
    private @Nullable Address listen;

    @Option(names = "--no-format")
    private boolean noFormat;

    @Option(names = "--auto-join")
    private boolean autoJoin;

    public boolean joinsAutomatically() {
        return autoJoin;
    }

    /** Refuses the options that contradict {@code --auto-join}. */
    void validate(boolean hasGroups) {
        checkFlag(!autoJoin || !hasGroups, "--auto-join is for one log; omit it with --groups");
        checkFlag(!autoJoin || !noFormat, "--auto-join formats an empty directory; omit --no-format");
    }

    Address listenAddressOr(Address ownEntry) {
        return listen == null ? ownEntry : listen;
    }

    NettyTransportBuilder applyTo(NettyTransportBuilder transport) {
        return listen == null ? transport : transport.bind(listen.host(), listen.port());
    }

    /** Returns the value for {@code formatIfEmpty}. On a network, it is empty: the library's default fits there. */
    public Optional<Boolean> formatIfEmpty(NettyTransport transport, NodeId self) {
        return noFormat || NettyExtensions.of(transport).isOnLoopback(self) ? Optional.of(!noFormat) : Optional.empty();
    }

    /** Enforces {@code --no-format} before anything creates the directory. Returns whether this is the first start. */
    boolean checkDirectory(Path data, boolean isHost) throws Main.OperatorException {
        boolean isUnformatted = isHost ? DataDirectory.isUnformattedHost(data) : DataDirectory.isUnformatted(data);
        if (noFormat && isUnformatted) {
            throw new LastingFailure("--data: " + data + " holds no log, and --no-format is set. Mount the disk. If"
                    + " it is lost, start once with --join and without --no-format");
        }
        return isUnformatted;
    }
}
