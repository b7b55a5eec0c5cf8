// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.node.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** Gives the tests of any package the objects behind the API types. */
public final class Internals {
    private Internals() {}

    public static LocalNode localOf(PaxosNode node) {
        return node.local();
    }

    public static NodeRuntime runtimeOf(PaxosNode node) {
        return node.local().runtime();
    }

    public static GroupRules rulesOf(PaxosNode node) {
        return node.local().rules();
    }

    /** Returns the groups that a host has stored as dormant. */
    public static List<Integer> dormantGroupsOf(PaxosHost<?> host) {
        try {
            return DormantTable.read(host.runtime().directory.root()).rows().stream()
                    .map(DormantTable.Row::group)
                    .toList();
        } catch (NoSuchFileException deletedMeanwhile) {
            return List.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static HostRuntime<?> runtimeOf(PaxosHost<?> host) {
        return host.runtime();
    }
}
