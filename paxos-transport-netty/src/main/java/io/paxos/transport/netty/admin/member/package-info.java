// SPDX-License-Identifier: Apache-2.0
/**
 * Lists and changes the members by commands in text form. The admin port and the Redis command {@code MEMBER} share
 * them. Internal: applications must not depend on this package.
 */
@NullMarked
package io.paxos.transport.netty.admin.member;

import org.jspecify.annotations.NullMarked;
