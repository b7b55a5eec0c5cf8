// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

/**
 * A snapshot that failed verification. Internal: applications must not depend on this class.
 *
 * @param file its current name
 * @param offset offset of the damage, or -1 if none applies
 * @param reason a description for operators, including the path
 */
public record DamagedSnapshot(String file, long offset, String reason) {}
