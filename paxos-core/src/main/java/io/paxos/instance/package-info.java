// SPDX-License-Identifier: Apache-2.0
/** Checks that the application's factories create new state machines. Two nodes must never change one state. */
@NullMarked
package io.paxos.instance;

import org.jspecify.annotations.NullMarked;
