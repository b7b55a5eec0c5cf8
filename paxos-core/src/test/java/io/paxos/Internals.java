// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.node.runtime.NodeRuntime;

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

    public static HostRuntime<?> runtimeOf(PaxosHost<?> host) {
        return host.runtime();
    }
}
