// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.apply.GroupRules;
import io.paxos.runtime.NodeRuntime;

/** Gives the tests of any package the objects behind the API types. */
final class Internals {
    private Internals() {}

    static LocalNode localOf(PaxosNode node) {
        return node.local();
    }

    static NodeRuntime runtimeOf(PaxosNode node) {
        return node.local().runtime();
    }

    static GroupRules rulesOf(PaxosNode node) {
        return node.local().rules();
    }

    static HostRuntime<?> runtimeOf(PaxosHost<?> host) {
        return host.runtime();
    }
}
