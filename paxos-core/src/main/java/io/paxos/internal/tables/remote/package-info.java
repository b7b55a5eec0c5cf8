// SPDX-License-Identifier: Apache-2.0
/**
 * The queries by which a remote client or a tool reads tables, and their answers. This package is pure.
 *
 * <p>A function must never see two states. So each of its queries names one capture that a member keeps for it, and
 * the version of that capture. {@code docs/reference/tables-format.md} has the layouts.
 */
@NullMarked
package io.paxos.internal.tables.remote;

import org.jspecify.annotations.NullMarked;
