// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the heartbeats of many groups by beats between their hosts, and limits the elections of a host.
 *
 * <p>In: the claims of the local replicas, the beats of other hosts, and the time. Out: beats, and each replica's view
 * of the other voters. A claim must never outlast its replica, its process, or the link in either direction. Nothing
 * here affects safety, and nothing here has a thread or a clock.
 */
@NullMarked
package io.paxos.beat;

import org.jspecify.annotations.NullMarked;
