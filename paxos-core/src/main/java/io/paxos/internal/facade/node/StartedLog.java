// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.group.GroupRules;
import io.paxos.internal.node.runtime.NodeRuntime;

/** One start of a log: its runtime, and the rules that make it a group. */
public record StartedLog(NodeRuntime runtime, GroupRules rules) {}
