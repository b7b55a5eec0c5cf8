// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.internal.transport.RestartHazard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The voters of a cluster, as the {@code INFO} of one node describes them. */
public record Voters(InfoFields node) {

    /** Returns the ids of the voters. The list is empty until the node knows a membership. */
    public List<String> all() {
        return node.members().stream()
                .filter(id -> node.parts("member_" + id).text("role").equals("voter"))
                .toList();
    }

    /** Returns the voters that the node reaches, and that still have their vote. */
    public List<String> available() {
        return all().stream().filter(id -> node.reaches(id) && !hasLostVote(id)).toList();
    }

    /** Returns whether the voter runs on a new directory. */
    public boolean hasLostVote(String id) {
        return id.equals(node.text("node"))
                ? isWithoutVote()
                : node.parts("member_" + id).text("vote").equals("lost");
    }

    private boolean isWithoutVote() {
        return node.text("role").equals("follower_without_vote");
    }

    /**
     * Returns why the cluster tolerates fewer failures than it should, so that no further node may be restarted.
     *
     * @param isRelevant selects the other voters to check
     */
    public List<String> restartObstacles(Predicate<String> isRelevant) {
        String self = node.text("node");
        List<String> obstacles = new ArrayList<>();
        if (isWithoutVote()) {
            obstacles.add(describeLostVote(self));
        }
        if (node.text("membership_complete").equals("no")) {
            obstacles.add("a membership change is not complete");
        }
        for (RestartHazard hazard : RestartHazard.values()) {
            if (reports(hazard)) {
                obstacles.add(self + " " + describe(hazard));
            }
        }
        obstacles.addAll(HostFields.restartObstacles(node));
        for (String id : all()) {
            if (id.equals(self) || !isRelevant.test(id)) {
                continue;
            }
            if (!node.reaches(id)) {
                obstacles.add(self + " cannot reach the voter " + id);
            } else if (hasLostVote(id)) {
                obstacles.add(describeLostVote(id));
            }
        }
        return obstacles;
    }

    private boolean reports(RestartHazard hazard) {
        return node.parts(NodeFields.RESTART_HAZARDS).isYes(NodeFields.nameOf(hazard));
    }

    private static String describe(RestartHazard hazard) {
        return switch (hazard) {
            case TLS_REFUSED -> "expects TLS to fail after a restart: correct the secret, the certificates or CA files";
            case USERS_REJECTED -> "cannot start with its users file: correct the file";
            case TLS_FILES_REJECTED -> "has rejected its TLS files, and a restart would use them: correct the files";
        };
    }

    private String describeLostVote(String id) {
        return id + " has no vote: run `" + (node.has("groups") ? "host" : "member") + " replace " + id + "`";
    }
}
