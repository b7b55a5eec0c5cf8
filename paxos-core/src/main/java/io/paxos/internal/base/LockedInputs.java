// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import org.jspecify.annotations.Nullable;

/**
 * The inputs of a part's check, which its lock keeps for {@code apply}.
 *
 * @param agreedRelease kept even if the check has not read it, because old and new code can differ in that
 * @param times null if the check has read none
 */
public record LockedInputs(int agreedRelease, @Nullable EntryTimes times) {}
