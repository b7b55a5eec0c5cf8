// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.simulation.machine.RecordedStep.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Writes and reads a {@link Recording}, as {@code docs/reference/recording-format.md} describes. The file is text, so
 * that it survives editors and the line endings of version control.
 */
public final class RecordingFile {

    private static final String TITLE = "paxos state machine recording, format ";
    private static final Pattern HEADER = Pattern.compile("(?m)^[ \\t]*+" + TITLE + "([0-9]{1,9})\\s");
    private static final Set<Output> STORED = EnumSet.range(Output.RESULT, Output.SNAPSHOT);
    private static final int BYTES_MAX = 64 << 20;

    private RecordingFile() {}

    public static void write(Recording recording, Path file) {
        try {
            checkIo(!Files.exists(file), "it exists; keep the recording of a deployed release, or else delete it");
            byte[] content = encode(recording);
            AllowedRange.require("the size of a recording", content.length, "bytes", 0, BYTES_MAX);
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
                out.write(content);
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
        // A build may put a licence header before the title.
        Matcher header = HEADER.matcher(text);
        checkIo(header.find(), "it has no line \"" + TITLE + "1\"; use a file that recordTo has written");
        checkIo(
                header.group(1).equals("1"),
                "it has format " + header.group(1) + "; use the version of the library that wrote it");
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(
                Base64.getDecoder().decode(text.substring(header.end()).replaceAll("\\s", ""))))) {
            return decode(in.readNBytes(BYTES_MAX + 1));
        } catch (IOException | IllegalArgumentException | BufferUnderflowException damage) {
            String cause = damage instanceof EOFException || damage.getMessage() == null
                    ? "it ends too early"
                    : damage.getMessage();
            throw new IOException("it is damaged (" + cause + "); restore it from version control", damage);
        }
    }

    static byte[] encode(Recording recording) {
        FieldBuffer out = FieldBuffer.empty().putInt(recording.release());
        out.putBoolean(recording.isOnDisk()).putBoolean(recording.isLenient());
        out.putList(recording.steps(), step -> {
            ScriptedCommand command = step.command();
            out.putInt(command.number()).putText(command.input()).putBytes(command.bytes());
            out.putBoolean(command.isValid()).putBoolean(command.isRead());
            STORED.forEach(output -> out.putOptional(step.outputs().get(output), out::putBytes));
        });
        return out.toArray();
    }

    static Recording decode(byte[] content) {
        FieldBuffer in = FieldBuffer.wrap(content);
        int release = (int) AllowedRange.require("release", in.getInt(), 0, Integer.MAX_VALUE);
        Recording recording = new Recording(release, in.getBoolean(), in.getBoolean(), in.getList(() -> stepIn(in)));
        AllowedRange.require("steps", recording.steps().size(), 1, Integer.MAX_VALUE);
        in.requireEnd();
        return recording;
    }

    private static RecordedStep stepIn(FieldBuffer in) {
        int slot = (int) AllowedRange.require("slot", in.getInt(), 1, 1 << 30);
        var command = new ScriptedCommand(slot, in.getText(), in.getBytes(), in.getBoolean(), in.getBoolean());
        Map<Output, byte[]> outputs = new EnumMap<>(Output.class);
        STORED.forEach(output -> outputs.compute(output, (key, none) -> in.getOptional(in::getBytes)));
        return new RecordedStep(command, outputs);
    }
}
