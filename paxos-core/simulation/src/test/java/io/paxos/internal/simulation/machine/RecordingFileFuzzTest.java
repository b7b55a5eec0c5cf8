// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.RecordingFile.encode;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.simulation.machine.RecordedStep.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

final class RecordingFileFuzzTest {

    private static final Path SAMPLE = Path.of("src/test/resources/recordings/sum-format-1.txt");
    private static final Recording SMALL = new Recording(
            3,
            false,
            true,
            List.of(new RecordedStep(
                    new ScriptedCommand(7, "a", new byte[] {9}, true, false), Map.of(Output.RESULT, new byte[] {8}))));

    static Stream<byte[]> inputs() throws IOException {
        byte[] content = encode(SMALL);
        return Stream.concat(
                Stream.of(content, Files.readAllBytes(SAMPLE)),
                IntStream.of(0, 6, 10, 14, 19).mapToObj(at -> {
                    byte[] damaged = content.clone();
                    damaged[at] = (byte) 0xf0;
                    return damaged;
                }));
    }

    /** Also passes the input as the content, because a fuzzer cannot compute the checksum. */
    @MethodSource("inputs")
    @FuzzTest(maxDuration = "1m")
    void aRecordingIsReadOrRefusedWithAReason(byte[] bytes) throws IOException {
        try {
            RecordingFile.parse(bytes);
        } catch (IOException refused) {
            assertTrue(refused.getMessage().startsWith("it "), refused.getMessage());
        }
        Recording recording;
        try {
            recording = RecordingFile.decode(bytes);
        } catch (BufferUnderflowException | IllegalArgumentException refused) {
            return;
        }
        assertArrayEquals(encode(recording), encode(RecordingFile.decode(encode(recording))));
    }

    @Test
    void theContentFollowsTheReference() {
        assertEquals(
                "00000003" + "0001" + "00000001" + "00000007" + "0000000161" + "0000000109" + "0100" + "010000000108"
                        + "00".repeat(6),
                HexFormat.of().formatHex(encode(SMALL)));
    }

    @Test
    void editorsMayChangeLineEndingsAndTheEncoding() throws IOException {
        String text = Files.readString(SAMPLE);
        for (byte[] saved : List.of(
                text.replace("\n", "\r\n").getBytes(UTF_8),
                text.replace("\n", " \n\n").getBytes(UTF_8),
                text.strip().getBytes(UTF_8),
                ("\ufeff" + text).getBytes(UTF_8),
                ("\ufeff" + text).getBytes(UTF_16LE),
                text.getBytes(UTF_16))) {
            assertArrayEquals(encode(RecordingFile.read(SAMPLE)), encode(RecordingFile.parse(saved)));
        }
    }

    @Test
    void aBuildMayAddALicenceHeader() throws IOException {
        String text = Files.readString(SAMPLE);
        for (String header : List.of(
                "# SPDX-License-Identifier: Apache-2.0\n",
                "====\r\n    Copyright \u00a9 The Shop\r\n====\r\n\r\n",
                "\ufeff/*\n * This is a paxos state machine recording, format 9 of our licence.\n */\n")) {
            assertArrayEquals(
                    encode(RecordingFile.read(SAMPLE)), encode(RecordingFile.parse((header + text).getBytes(UTF_8))));
        }
    }

    @Test
    void otherFilesAreRefusedWithTheCause() throws IOException {
        String text = Files.readString(SAMPLE);
        List<String> lines = text.lines().toList();

        assertRefused("it has no line", "");
        assertRefused("it has no line", "version https://git-lfs.github.com/spec/v1\n");
        assertRefused("it has format 2;", text.replace("format 1", "format 2"));
        assertRefused("it is damaged (it ends too early)", String.join("\n", lines.subList(0, 9)));
        assertRefused("it is damaged", text.replace(lines.get(9), ""));
        assertRefused("it is damaged", text.replace(lines.get(9), "<<<<<<< HEAD\n" + lines.get(9)));
    }

    @Test
    void noChangedByteGoesUnnoticed(@TempDir Path directory) throws IOException {
        RecordingFile.write(SMALL, directory.resolve("small"));
        byte[] file = Files.readAllBytes(directory.resolve("small"));
        for (int at = 0; at < file.length; at++) {
            byte[] damaged = Arrays.copyOf(file, file.length);
            damaged[at] ^= 1;
            try {
                assertArrayEquals(encode(SMALL), encode(RecordingFile.parse(damaged)));
            } catch (IOException refused) {
                assertTrue(refused.getMessage().startsWith("it "), refused.getMessage());
            }
        }
    }

    @Test
    void errorsNameTheFileAndNoFileIsReplaced(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("release-1.txt");
        String missing = assertThrows(UncheckedIOException.class, () -> RecordingFile.read(file))
                .getMessage();
        Files.writeString(file, "kept");
        String exists = assertThrows(UncheckedIOException.class, () -> RecordingFile.write(SMALL, file))
                .getMessage();

        assertTrue(missing.startsWith("cannot read the recording " + file) && missing.contains("NoSuchFile"), missing);
        assertTrue(exists.startsWith("cannot write the recording " + file) && exists.contains("it exists"), exists);
        assertEquals("kept", Files.readString(file));
    }

    private static void assertRefused(String reason, String text) {
        String message = assertThrows(IOException.class, () -> RecordingFile.parse(text.getBytes(UTF_8)))
                .getMessage();
        assertTrue(message.startsWith(reason), message);
    }
}
