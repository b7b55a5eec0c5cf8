// SPDX-License-Identifier: Apache-2.0
/**
 * Lists and changes the members, hosts and groups by commands in text form. The admin port shares them with the Redis
 * commands {@code MEMBER}, {@code HOST} and {@code GROUP}. Internal: applications must not depend on it.
 */
@NullMarked
package io.paxos.transport.netty.internal.operator;

import org.jspecify.annotations.NullMarked;
