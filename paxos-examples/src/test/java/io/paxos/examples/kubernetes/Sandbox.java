// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import io.paxos.examples.kv.Tools;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The namespaces of one pod: a network with a new address, and a file system in which only the volumes are writable.
 * The caller must be root in its own network, mount and process namespaces.
 */
final class Sandbox {
    /** Mounts the file system, and then runs the arguments after {@code --} in it, as process 1. */
    private static final String ENTER = """
            root=$1 user=$2 java=$3 mode=$4; echo "$5" >/proc/sys/kernel/hostname; shift 5
            mount --bind "$root" "$root"
            for path in /bin /dev /etc /lib /lib64 /usr "$java"; do
              if [ -e "$path" ]; then mkdir -p "$root$path"; mount --bind -o ro "$path" "$root$path"; fi
            done
            mkdir -p "$root/proc" "$root/tmp"
            mount -t proc proc "$root/proc"
            while [ "$1" != -- ]; do
              [ -e "$root$2" ] || mkdir -p "$root$2"
              mount --bind -o "$3" "$1" "$root$2"; shift 3
            done; shift
            mount -o remount,bind,"$mode" "$root"
            exec setpriv --no-new-privs chroot --userspec="$user" --groups= "$root" \\
              env -i PATH="$java/bin:/usr/bin:/bin" "$@"
            """;

    private static final AtomicInteger LAST_HOST = new AtomicInteger(1);

    record Mount(Path source, String target, boolean isWritable) {}

    private final String hostName;
    private final int host = LAST_HOST.incrementAndGet();
    private final String namespace = "pod" + host;

    Sandbox(String hostName) {
        this.hostName = hostName;
        ip(
                "netns add " + namespace,
                "link add " + namespace + " type veth peer name eth0 netns " + namespace,
                "link set " + namespace + " master pods up",
                "-n " + namespace + " address add " + address() + "/24 dev eth0",
                "-n " + namespace + " link set eth0 up",
                "-n " + namespace + " link set lo up");
    }

    /** Creates the bridge that connects all pods with the caller. */
    static void createNetwork() {
        Tools.must("mount", "-t", "tmpfs", "tmpfs", "/run"); // keeps the names of the namespaces private
        ip("link add pods type bridge", "address add 10.77.0.1/24 dev pods", "link set pods up", "link set lo up");
    }

    String address() {
        return "10.77.0." + host;
    }

    /**
     * Returns a command that runs the program in this sandbox.
     *
     * @param user as {@code UID:GID}. Only root may write to the image, as during its build
     * @param program its variables as {@code NAME=VALUE}, and then its words
     */
    List<String> commandFor(Path image, String user, List<Mount> mounts, List<String> program) {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        command.addAll(List.of("unshare", "--mount", "--uts", "--pid", "--fork", "sh", "-ec", ENTER, "enter"));
        command.addAll(List.of(image.toString(), user, System.getProperty("java.home")));
        command.addAll(List.of(user.equals("0:0") ? "rw" : "ro", hostName));
        for (Mount mount : mounts) {
            command.addAll(List.of(mount.source().toString(), mount.target(), mount.isWritable() ? "rw" : "ro"));
        }
        command.add("--");
        command.addAll(program);
        return command;
    }

    /** Removes the address. The peers of a process that still runs see no connection close. */
    void unplug() {
        ip("link delete " + namespace, "netns delete " + namespace);
    }

    private static void ip(String... commands) {
        for (String command : commands) {
            Tools.must(("ip " + command).split(" ", -1));
        }
    }
}
