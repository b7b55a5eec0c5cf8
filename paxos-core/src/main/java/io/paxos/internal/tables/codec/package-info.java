// SPDX-License-Identifier: Apache-2.0
/** Converts the keys of tables to bytes that have the order of the keys. */
@NullMarked
package io.paxos.internal.tables.codec;

import org.jspecify.annotations.NullMarked;
