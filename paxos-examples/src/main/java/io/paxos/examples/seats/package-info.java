// SPDX-License-Identifier: Apache-2.0
/** An example of tables: seats that are held, paid for, or expire. See {@code docs/one-log/tables.md}. */
@NullMarked
package io.paxos.examples.seats;

import org.jspecify.annotations.NullMarked;
