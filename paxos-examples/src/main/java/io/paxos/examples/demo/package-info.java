// SPDX-License-Identifier: Apache-2.0
/** The command {@code demo}, which runs a local cluster of key-value servers, with one process for each node. */
@NullMarked
package io.paxos.examples.demo;

import org.jspecify.annotations.NullMarked;
