// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

/** A key of the tree, and a copy of its value. */
@SuppressWarnings("ArrayRecordComponent") // Rows are not compared.
public record StoredRow(byte[] key, byte[] value) {}
