// SPDX-License-Identifier: Apache-2.0
/**
 * The users of {@code paxos-kv}: the users file, the {@code user} command, and the options with which other commands
 * log in.
 *
 * <p>No message repeats a password. Any word of a users file could be one, so errors name only the line. The name of
 * a refused login could be one too, unless the file has such a user.
 */
@NullMarked
package io.paxos.examples.login;

import org.jspecify.annotations.NullMarked;
