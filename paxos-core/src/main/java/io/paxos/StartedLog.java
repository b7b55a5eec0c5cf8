// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.apply.GroupRules;
import io.paxos.runtime.NodeRuntime;

/** One start of a log: its runtime, and the rules that make it a group. */
record StartedLog(NodeRuntime runtime, GroupRules rules) {}
