// SPDX-License-Identifier: Apache-2.0
/** Encodes the fields of relayed messages and of commands between groups. */
@NullMarked
package io.paxos.message.buffer;

import org.jspecify.annotations.NullMarked;
