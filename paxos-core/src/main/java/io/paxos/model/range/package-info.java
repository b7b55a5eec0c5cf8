// SPDX-License-Identifier: Apache-2.0
/** The range check that all layers share. It is a package of its own, because {@code io.paxos.model} is exported. */
@NullMarked
package io.paxos.model.range;

import org.jspecify.annotations.NullMarked;
