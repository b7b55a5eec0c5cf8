// SPDX-License-Identifier: Apache-2.0
/** The list behind {@code Entry.emit}. It is a package of its own, because {@code io.paxos.model} is exported. */
@NullMarked
package io.paxos.model.emitted;

import org.jspecify.annotations.NullMarked;
