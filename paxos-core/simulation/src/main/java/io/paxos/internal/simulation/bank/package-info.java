// SPDX-License-Identifier: Apache-2.0
/**
 * The workloads and checks that span groups: keys that move in splits, a bank with transactions and messages, joint
 * reads and consistent backups.
 */
@NullMarked
package io.paxos.internal.simulation.bank;

import org.jspecify.annotations.NullMarked;
