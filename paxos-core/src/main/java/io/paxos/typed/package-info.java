// SPDX-License-Identifier: Apache-2.0
/**
 * Commands, results and queries as the application's own types. A {@link io.paxos.typed.Codecs} value converts them to
 * bytes and back, and servers, clients and tests share it.
 *
 * <p>A server runs a {@link io.paxos.typed.ValueMachine} or extends {@link io.paxos.typed.TypedStateMachine}. Callers
 * use a {@link io.paxos.typed.TypedLog}. The log holds exactly the bytes of the codec, so a typed and an untyped
 * program work together. {@link io.paxos.typed.KeyedValueMachine} and {@link io.paxos.typed.KeyedTypedStateMachine} are
 * the forms whose groups can be split. {@link io.paxos.typed.TypedGroups} runs transactions across groups.
 *
 * <p>What must never happen: one node skips a command that another node has applied.
 *
 * <p>Commands have no envelope with a release number, because an undeclared upgrade would then skip commands.
 */
@NullMarked
package io.paxos.typed;

import org.jspecify.annotations.NullMarked;
