// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation, in five layers: {@code protocol}, {@code node}, {@code group}, {@code host} and {@code facade}.
 * Each uses only those before it. Nothing here is API. {@code docs/reference/architecture.md} has the map.
 */
@NullMarked
package io.paxos.internal;

import org.jspecify.annotations.NullMarked;
