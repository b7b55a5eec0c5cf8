// SPDX-License-Identifier: Apache-2.0
/** The caller's side of a transaction, which hosts and clients share. */
@NullMarked
package io.paxos.commit;

import org.jspecify.annotations.NullMarked;
