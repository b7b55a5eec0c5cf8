// SPDX-License-Identifier: Apache-2.0
/**
 * The operator's side: the commands {@code status}, {@code transfer}, {@code member}, {@code host} and {@code group},
 * a client of the library's admin port, the servers' options for that port, and JSON log lines.
 */
package io.paxos.examples.admin;
