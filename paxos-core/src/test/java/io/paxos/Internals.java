// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** Gives the tests of any package the objects behind the API types. */
public final class Internals {
    private Internals() {}

    public static RunningNode localOf(PaxosNode node) {
        return RunningServers.of(node);
    }

    public static NodeRuntime runtimeOf(PaxosNode node) {
        return RunningServers.of(node).runtime();
    }

    public static GroupRules rulesOf(PaxosNode node) {
        return RunningServers.of(node).rules();
    }

    /** Returns the groups that a host has stored as dormant. */
    public static List<Integer> dormantGroupsOf(PaxosHost<?> host) {
        try {
            return DormantTable.read(RunningServers.of(host).runtime.directory.root()).rows().stream()
                    .map(DormantTable.Row::group)
                    .toList();
        } catch (NoSuchFileException deletedMeanwhile) {
            return List.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static HostRuntime<?> runtimeOf(PaxosHost<?> host) {
        return RunningServers.of(host).runtime;
    }

    /** Checks the settings, and starts nothing. */
    public static CheckedConfiguration check(NodeBuilder builder) {
        return NodeSetup.check(builder);
    }

    /** Creates the directory of a node that has never started. */
    public static void format(Path directory, ClusterId cluster, NodeId node) {
        try {
            SegmentedJournal.format(
                    new FileStorage(directory), cluster, node, Incarnation.draw(new SecureRandom(), false));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
