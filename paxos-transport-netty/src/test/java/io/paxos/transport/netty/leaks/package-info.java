// SPDX-License-Identifier: Apache-2.0
/**
 * Fails every test class that leaks a Netty buffer. This covers this module and every module that uses its test jar.
 * Tests need no annotation, because the build enables JUnit's extension auto-detection.
 */
package io.paxos.transport.netty.leaks;
