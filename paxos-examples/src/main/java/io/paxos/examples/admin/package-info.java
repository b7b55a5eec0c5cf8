// SPDX-License-Identifier: Apache-2.0
/**
 * Shows the state of a server to operators: the HTTP admin port, the {@code status} command, and JSON log lines. This
 * package only reads. It never waits for a node's core, and never shows stored keys or values.
 */
package io.paxos.examples.admin;
