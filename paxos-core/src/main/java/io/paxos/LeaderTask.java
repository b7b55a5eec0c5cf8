// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** Work that only the leader does. See {@link PaxosNode#whileLeading} and {@link HostBuilder#whileLeading}. */
@FunctionalInterface
public interface LeaderTask {

    /**
     * Starts the work, on a thread that only this task uses. The method may block, or loop while
     * {@link Leadership#isActive()}. The node never interrupts it; see {@link Leadership#ended()}. The task cannot
     * start again before it has stopped. After five seconds, {@link PaxosNode#health()} reports that.
     *
     * @return the action that stops the work. The same thread runs it when the leadership ends, for whatever reason
     * @throws Exception if the work cannot start. The node logs it, and tries again after a pause that grows from one
     *     second to one minute. Its health reports the pause. It treats an {@link Error} in the same way
     */
    AutoCloseable start(Leadership leadership) throws Exception;
}
