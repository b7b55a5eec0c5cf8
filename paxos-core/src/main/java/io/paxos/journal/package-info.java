// SPDX-License-Identifier: Apache-2.0
/**
 * The durable acceptor log, and its inspection.
 *
 * <p><b>The API of this package is {@link io.paxos.journal.JournalInspection}</b>, with
 * {@link io.paxos.journal.JournalDamage} and {@link io.paxos.journal.JournalException}. The types that are marked
 * {@link io.paxos.model.Internal} may change in any version.
 *
 * <p>In: {@link io.paxos.model.DurableRecord}s, in the order in which the core produced them. Out: the recovered state,
 * and pages of chosen values. A crash must never lose a record that was reported as forced. A damaged record must never
 * be treated as absent.
 */
@NullMarked
package io.paxos.journal;

import org.jspecify.annotations.NullMarked;
