// SPDX-License-Identifier: Apache-2.0
/** An example of {@link io.paxos.sqlite.SqliteStateMachine}. See {@code docs/one-log/sqlite.md}. */
@NullMarked
package io.paxos.examples.sqlite;

import org.jspecify.annotations.NullMarked;
