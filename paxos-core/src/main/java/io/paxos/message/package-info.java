// SPDX-License-Identifier: Apache-2.0
/** The frames that a {@link io.paxos.transport.Transport} carries between members, and their conversion to bytes. */
@NullMarked
package io.paxos.message;

import org.jspecify.annotations.NullMarked;
