// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.RespValue;
import io.paxos.examples.kv.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A virtual machine that runs one key-value server. The caller must be root in its own network namespace. */
final class Guest {
    private static final String SUBNET = "10.77.0.";
    private static final int CLIENT_PORT = 7001;
    private static final int CLOCK_ERROR_SECONDS_MAX = 3600;
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final String QEMU = "nice -n 19 qemu-system-x86_64 -accel tcg -cpu Nehalem,+rdrand -m 1024"
            + " -nodefaults -no-reboot -display none -serial stdio";

    /** The emulated processor is slow, so the timeouts are long. */
    private static final String SERVER = "--data /data/node --port " + CLIENT_PORT + " --member-commands any"
            + " --cluster-secret-file /etc/cluster.secret --protected-mode no"
            + " --election-timeout 5s,8s --heartbeat 500ms --timeout-millis 40000";

    private final int number;
    private final Path image;
    private final String filesystem;
    private final Path diskFile;
    private final Path console;
    private VolatileDisk disk;
    private volatile Process qemu;

    /** @param image the directory that the script {@code build-image} has written */
    Guest(int number, Path image, Path home, String filesystem) throws IOException {
        this.number = number;
        this.image = image;
        this.filesystem = filesystem;
        diskFile = home.resolve(id() + ".disk");
        console = home.resolve(id() + ".log");
        try (var file = new RandomAccessFile(diskFile.toFile(), "rw")) {
            file.setLength(VolatileDisk.BYTES);
        }
        format();
        ip("tuntap add tap" + number + " mode tap", "link set tap" + number + " master guests up");
    }

    /**
     * A cut can tear a commit block of ext4's journal. Its checksum is then wrong, and older kernels refuse to mount
     * the file system. Without checksums, only the first sector of that block counts.
     */
    private void format() {
        if (filesystem.equals("ext4")) {
            Tools.must("mkfs.ext4", "-q", "-O", "^metadata_csum", diskFile.toString());
        } else {
            Tools.must("mkfs." + filesystem, "-q", diskFile.toString());
        }
    }

    /** Creates the bridge that connects all guests with the caller. */
    static void createNetwork() {
        ip("link add guests type bridge", "address add " + SUBNET + "254/24 dev guests");
        // Otherwise the bridge takes its hardware address from one of its ports.
        ip("link set guests address 52:54:00:00:00:fe up", "link set lo up");
    }

    String id() {
        return "n" + number;
    }

    String memberAddress() {
        return SUBNET + number + ":7101";
    }

    String clientAddress() {
        return SUBNET + number + ":" + CLIENT_PORT;
    }

    /**
     * Boots the machine with a wrong clock, and does not wait for the server.
     *
     * @param hasForces false makes the server's forces do nothing
     */
    void powerOn(String serverOptions, boolean hasForces, Random random) throws IOException {
        String address = SUBNET + number;
        String kernel = "console=ttyS0 quiet panic=-1 no_timer_check mitigations=off filesystem=" + filesystem
                + " address=" + address + (hasForces ? "" : " preload=/no-force.so")
                + (disk == null && number == 1 ? " creates=yes" : "");
        // After the first start, a server must not replace a lost directory with an empty one.
        String server = SERVER + " --id " + id() + " --host " + address + (disk == null ? " " : " --no-format ");
        Instant clock = Instant.now().plusSeconds(random.nextInt(-CLOCK_ERROR_SECONDS_MAX, CLOCK_ERROR_SECONDS_MAX));
        disk = new VolatileDisk(diskFile);
        List<String> command = new ArrayList<>(List.of(QEMU.split(" ", -1)));
        command.addAll(List.of("-kernel", image + "/vmlinuz", "-initrd", image + "/initrd"));
        command.addAll(List.of("-append", kernel + " -- " + server + serverOptions));
        command.addAll(List.of("-rtc", "base=" + CLOCK.format(clock)));
        command.addAll(List.of("-drive", "file=" + disk.url() + ",format=raw,if=virtio,cache=writeback"));
        command.addAll(List.of("-netdev", "tap,id=net,script=no,downscript=no,ifname=tap" + number));
        command.addAll(List.of("-device", "virtio-net-pci,netdev=net,romfile=,mac=52:54:00:00:00:0" + number));
        qemu = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(console.toFile()))
                .start();
    }

    VolatileDisk disk() {
        return disk;
    }

    boolean isOn() {
        return qemu != null;
    }

    /** Fails if the machine should be on, but its server has exited. */
    void checkRunning() {
        Process process = qemu;
        if (process != null && !process.isAlive()) {
            throw new AssertionError("the server " + id() + " has exited; see " + console);
        }
    }

    /** Stops the processor at once. The caller must then cut the power of the disk. */
    void halt() throws InterruptedException {
        checkRunning();
        Process process = qemu;
        qemu = null;
        process.destroyForcibly().waitFor();
    }

    /** Asks the kernel to write all files to the disk. {@link #completedSyncs} rises when it has finished. */
    void requestSync() throws IOException {
        qemu.getOutputStream().write('\n');
        qemu.getOutputStream().flush();
    }

    long completedSyncs() {
        try {
            return Files.readAllLines(console, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.contains("All files are synced"))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RespSocket connect() throws IOException {
        if (!isOn()) {
            throw new IOException(id() + " has no power");
        }
        return new RespSocket(InetAddress.getByName(SUBNET + number), CLIENT_PORT);
    }

    /** Sends a command on a connection of its own. If the connection fails, the result is an error reply. */
    RespValue ask(String command) {
        try (RespSocket socket = connect()) {
            socket.send(command);
            return socket.value();
        } catch (IOException | UncheckedIOException failed) {
            return new RespValue("-UNKNOWN " + failed, "", List.of());
        }
    }

    /** Returns a field of {@code INFO}, or an empty string if the server does not answer. */
    String info(String field) {
        return ask("INFO")
                .body()
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static void ip(String... commands) {
        for (String command : commands) {
            Tools.must(("ip " + command).split(" ", -1));
        }
    }
}
