// SPDX-License-Identifier: Apache-2.0
/**
 * The learner: which values are chosen. {@code CatchUp} fetches missing values from other members, and
 * {@code LostValueRepair} fetches damaged ones again.
 *
 * <p>In: votes, notices and pages of the log. Out: chosen values, in order and without gaps.
 *
 * <p>What must never happen: a value counts as chosen without a quorum of votes at one ballot.
 */
@NullMarked
package io.paxos.internal.protocol.learner;

import org.jspecify.annotations.NullMarked;
