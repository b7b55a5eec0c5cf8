// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The part of a {@link KubernetesPlay} that recovers from a bad image, a lost machine and the loss of all volumes. */
record RecoveryPlay(KubernetesPlay play, Kubelet kubelet, CounterLoad load) {
    /** Exceeds the time in which three running pods find each other, create a cluster and pass their probes. */
    private static final Duration WITHOUT_VOLUMES = Duration.ofSeconds(10);

    void replaceBadImage() {
        RunningPod good = play.pod(3);
        play.run("kubectl set image statefulset/shop server=missing:1; roll shop-3");
        play.await(
                "the bad pod",
                () -> !kubelet.pods().contains(good) && kubelet.pods().size() == 3);
        assertFalse(play.pod(3).isReady());
        String check = "kubectl get --raw /api/v1/namespaces/default/pods/shop-2:8001/proxy/restartable";
        play.await(
                "the refusal of a further restart",
                () -> play.run(check + " || echo refused").endsWith("refused\n"));

        play.run(play.commandsOf("Undo a bad image", 0));

        play.awaitService("a bad image", 3);
    }

    void replaceLostMachine() {
        RunningPod lost = play.pod(2);
        String machineOfPod = "kubectl get pod shop-2 -o jsonpath='{.spec.nodeName}'";
        String claim = "kubectl get pvc data-shop-2 -o jsonpath='{.metadata.uid}'";
        String machine = play.run(machineOfPod);
        String volume = play.run(claim);
        lost.powerOff();
        play.run("kubectl delete pod shop-2 --wait=false"); // as Kubernetes does after five minutes
        play.awaitWrites("the loss of a machine");
        assertTrue(kubelet.pods().contains(lost), "the pod must stay until the operator acts");

        play.run(play.commandsOf("Replace a lost machine", 0));

        play.await("the end of the lost pod", () -> !kubelet.pods().contains(lost));
        play.awaitService("a lost machine", 3);
        assertNotEquals(machine, play.run(machineOfPod));
        assertEquals(volume, play.run(claim));
    }

    void restoreAfterTheLossOfAllVolumes() {
        long backedUp = load.lastValue();
        play.run(play.commandsOf("Back up", 0));
        loseAllVolumes();

        play.run(play.commandsOf("Restore", 0));
        load.expectRestoreOf(backedUp);
        String report = play.run(play.commandsOf("Restore", 1));
        assertTrue(report.matches("(?s).*the backup is .* old.*"), report);
        play.run("sed -i '/value: shop-b}/s/# - /- /' docs/kubernetes-spring.yaml\n" + play.commandsOf("Restore", 2));

        play.awaitService("the restore", 3);
    }

    /** Follows a first restore. The source has all acknowledged writes, because the load pauses before the stop. */
    void restoreFromASurvivor() {
        load.pause(true);
        play.run(play.commandsOf("Back up", 0)); // waits until the pod is up to date
        play.allowOutage();

        play.run(play.commandsOf("Restore", 0).replace("shop-b", "shop-c"));
        play.run("in_pod shop-2 restore --from /data/before-shop-c --to /data/node --id n2 --cluster-name shop-c");
        play.run("sed -i s/shop-b/shop-c/ docs/kubernetes-spring.yaml\n" + play.commandsOf("Restore", 2));

        load.pause(false);
        play.awaitService("the restore from a survivor", 3);
    }

    void copyADirectoryToUndoABug() {
        String report = play.run(play.commandsOf("Undo a bug", 0));
        assertTrue(report.contains("The sources reach from slot"), report);
    }

    /** The manifest has served a cluster, so it must not create a second one. */
    private void loseAllVolumes() {
        List<RunningPod> before = kubelet.pods();
        play.allowOutage();
        play.run("kubectl delete pvc --all --wait=false; kubectl delete pods --wait=false -l app=shop");
        play.await("the end of all pods", () -> Collections.disjoint(before, kubelet.pods()));
        play.await("the new pods", () -> kubelet.pods().size() == 3);
        play.await(
                "the advice of all waiting nodes",
                () -> IntStream.rangeClosed(1, 3)
                        .allMatch(pod -> play.readinessOf(pod).contains("found")));
        assertTrue(play.readinessOf(1).contains("/data/node/found"), play.readinessOf(1));
        long endNanos = System.nanoTime() + WITHOUT_VOLUMES.toNanos();
        play.await("the time without volumes", () -> {
            assertTrue(kubelet.pods().stream().noneMatch(RunningPod::isReady), "a pod serves an empty state");
            return System.nanoTime() - endNanos > 0;
        });
    }
}
