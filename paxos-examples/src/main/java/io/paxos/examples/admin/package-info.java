// SPDX-License-Identifier: Apache-2.0
/**
 * The operator's side of monitoring: the {@code status} and {@code transfer} commands, a client of the library's admin
 * port, the servers' options for that port, and JSON log lines.
 */
package io.paxos.examples.admin;
