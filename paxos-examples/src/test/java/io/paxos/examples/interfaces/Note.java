// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

/** The command of all cases: store a text under a key. */
record Note(String key, String author, String text) {}
