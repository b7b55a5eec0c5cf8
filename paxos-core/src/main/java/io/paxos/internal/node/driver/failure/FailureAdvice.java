// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Tells the operator what the other members report about a failed command, and what to do. */
public final class FailureAdvice {
    private static final String SKIP = "`command skip ";
    private static final Pattern WHOLE_SKIP = Pattern.compile(SKIP + "[^`]*(?=`)");

    private static final String PAGE = ". See docs/one-log/manual-skip.md";

    private FailureAdvice() {}

    /** Returns the command that skips the failure. The caller adds options, and the closing backtick. */
    public static String beginSkip(ApplyFailure failure) {
        return SKIP + failure.position() + " " + failure.checksumText();
    }

    /** Adds the group to each command of {@link #beginSkip} in the text. A replica does not know its own group. */
    public static String forGroup(String text, int group) {
        return WHOLE_SKIP.matcher(text).replaceAll("$0 --group " + group);
    }

    static String of(Incident open, MembershipHistory members) {
        List<String> obstacles = open.obstacles(members);
        if (!open.passedVoters(members).isEmpty()) {
            return obstacles.get(0)
                    + ". Restart this node with the build of those voters. If it fails again, replace its state";
        }
        List<String> reasons = new ArrayList<>(obstacles);
        reasons.addAll(open.risks(members));
        String skip = beginSkip(open.failure);
        if (reasons.isEmpty()) {
            return "All voters have failed there. Keep all directories. Start a corrected build, or run " + skip + "`"
                    + PAGE;
        }
        String situation = "However, " + String.join("; ", reasons) + ". Keep all directories. ";
        String force = skip + " --force`, which can remove an acknowledged command";
        List<NodeId> silent = open.silentMembers(members);
        if (!silent.isEmpty()) {
            return situation + "Start " + silent
                    + (open.open.isAutomatic() ? ", and the cluster continues by itself" : " first")
                    + ". Only if that is impossible, or its directory is lost, run " + force + PAGE;
        }
        if (!obstacles.isEmpty()) {
            return situation
                    + "If that member makes no progress, repair or stop it. Otherwise start a corrected build, or run "
                    + skip + "` once all members have failed" + PAGE;
        }
        return situation + "Start a build that can apply the command, or run " + force + PAGE;
    }
}
