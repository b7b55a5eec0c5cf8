// SPDX-License-Identifier: Apache-2.0
/**
 * A wallet service for many tenants. Each tenant has one group, with its accounts in SQLite.
 *
 * <p>{@code Wallets} holds the rules, and emits each movement of money as an event. {@code Statements} is a projection
 * of these events. {@code WalletService} connects both to a host, a leader task and the tenants' logins.
 * {@code Transfers} moves money between two groups in one transaction.
 *
 * <p>The tutorials in {@code docs/one-log} show parts of these classes. A test keeps both equal.
 */
package io.paxos.examples.wallet;
