// SPDX-License-Identifier: Apache-2.0
/** Converts the keys and values of tables to bytes. Only two classes use Jackson, and they are loaded on demand. */
@NullMarked
package io.paxos.internal.tables.codec;

import org.jspecify.annotations.NullMarked;
