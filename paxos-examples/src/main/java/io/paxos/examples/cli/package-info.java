// SPDX-License-Identifier: Apache-2.0
/** Options and checks that several commands of {@code paxos-kv} share. This package imports no command. */
@NullMarked
package io.paxos.examples.cli;

import org.jspecify.annotations.NullMarked;
