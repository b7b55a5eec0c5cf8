// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.simulation.machine.RecordedStep.Output;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Writes and reads a {@link Recording}, as {@code docs/recording-format.md} describes. The file is text, so that it
 * survives editors and the line endings of version control.
 */
public final class RecordingFile {

    private static final String TITLE = "paxos state machine recording, format ";
    private static final Pattern HEADER = Pattern.compile("\\s*+" + TITLE + "([0-9]{1,9})\\s");
    private static final Set<Output> STORED = EnumSet.range(Output.RESULT, Output.SNAPSHOT);
    private static final int BYTES_MAX = 64 << 20;

    private RecordingFile() {}

    public static void write(Recording recording, Path file) {
        try {
            if (Files.exists(file)) {
                throw new IOException("it exists; keep the recording of a deployed release, or else delete it");
            }
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(packed)))) {
                encode(recording, out);
                if (out.size() > BYTES_MAX) {
                    throw new IOException("it would exceed 64 MiB; generate smaller commands");
                }
            }
            String lines = Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(packed.toByteArray());
            Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
            Files.writeString(file, TITLE + "1\n" + lines + "\n");
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write the recording " + file + ": " + failed, failed);
        }
    }

    public static Recording read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(in.readNBytes(2 * BYTES_MAX));
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "cannot read the recording " + file.toAbsolutePath() + ": " + failed, failed);
        }
    }

    static Recording parse(byte[] file) throws IOException {
        // A byte order mark and the zeros of UTF-16 carry no information.
        String text = JsonText.of(file).replace("\0", "").replaceFirst("^[\\xef\\xbb\\xbf\\xfe\\xff]++", "");
        Matcher header = HEADER.matcher(text);
        if (!header.lookingAt()) {
            throw new IOException("it does not begin with \"" + TITLE + "1\"; use a file that recordTo has written");
        }
        if (!header.group(1).equals("1")) {
            throw new IOException(
                    "it has format " + header.group(1) + "; use the version of the library that wrote it");
        }
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(
                Base64.getDecoder().decode(text.substring(header.end()).replaceAll("\\s", ""))))) {
            return decode(in.readNBytes(BYTES_MAX + 1));
        } catch (IOException | IllegalArgumentException damage) {
            String cause = damage instanceof EOFException ? "it ends too early" : damage.getMessage();
            throw new IOException("it is damaged (" + cause + "); restore it from version control", damage);
        }
    }

    static void encode(Recording recording, DataOutputStream out) throws IOException {
        out.writeInt(recording.release());
        out.writeBoolean(recording.isOnDisk());
        out.writeBoolean(recording.isLenient());
        out.writeInt(recording.steps().size());
        for (RecordedStep step : recording.steps()) {
            out.writeInt(step.command().number());
            out.writeBoolean(step.command().isValid());
            out.writeBoolean(step.command().isRead());
            writeBytes(step.command().input().getBytes(StandardCharsets.UTF_8), out);
            writeBytes(step.command().bytes(), out);
            for (Output output : STORED) {
                out.writeBoolean(step.outputs().containsKey(output));
                writeBytes(step.get(output), out);
            }
        }
    }

    static Recording decode(byte[] content) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        Recording recording = new Recording(in.readInt(), in.readBoolean(), in.readBoolean(), new ArrayList<>());
        List<RecordedStep> steps = recording.steps();
        for (int count = in.readInt(); steps.size() < count; ) {
            int slot = (int) AllowedRange.require("slot", in.readInt(), 1, 1 << 30);
            boolean isValid = in.readBoolean();
            boolean isRead = in.readBoolean();
            String input = new String(readBytes(in), StandardCharsets.UTF_8);
            ScriptedCommand command = new ScriptedCommand(slot, input, readBytes(in), isValid, isRead);
            Map<Output, byte[]> outputs = new EnumMap<>(Output.class);
            for (Output output : STORED) {
                boolean isPresent = in.readBoolean();
                byte[] value = readBytes(in);
                outputs.compute(output, (key, none) -> isPresent ? value : null);
            }
            steps.add(new RecordedStep(command, outputs));
        }
        if (recording.release() < 0 || steps.isEmpty() || in.available() > 0 || content.length > BYTES_MAX) {
            throw new IOException("the release, the number of commands or the size is impossible");
        }
        return recording;
    }

    private static void writeBytes(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new EOFException();
        }
        return in.readNBytes(length);
    }
}
