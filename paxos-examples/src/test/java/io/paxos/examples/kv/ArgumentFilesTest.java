// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentFilesTest {
    @TempDir
    Path home;

    private static List<String> wordsOf(String text) {
        return ArgumentText.wordsOf(text.getBytes(StandardCharsets.UTF_8));
    }

    private String file(String name, String text) throws IOException {
        return "@" + Files.writeString(home.resolve(name), text);
    }

    private static List<String> expand(String... arguments) {
        return new ArgumentFiles().expand(List.of(arguments));
    }

    @Test
    void commentsQuotesAndContinuedLinesFollowTheShell() {
        assertEquals(List.of("--data", "kv#2/data"), wordsOf("# it's a comment\n--data kv#2/data # another"));
        assertEquals(List.of("--data=my data", "", "# \"x\""), wordsOf("--data=\"my data\" '' '# \"x\"'"));
        assertEquals(List.of("a", "b,c", "d"), wordsOf("a \\\r\n  b,\\\nc \\ \n d \\"));
        assertEquals(List.of("C:\\data", "C:\\my data\\", "\""), wordsOf("C:\\data \"C:\\my data\\\\\" \"\\\"\""));
    }

    @Test
    void onlyACommentMayHaveAnotherEncoding() {
        assertEquals(
                List.of("--data", "größe"),
                ArgumentText.wordsOf("\ufeff--data größe\r\n".getBytes(StandardCharsets.UTF_8)));
        assertThrows(
                IllegalArgumentException.class,
                () -> ArgumentText.wordsOf("größe".getBytes(StandardCharsets.ISO_8859_1)));
        assertEquals(List.of("x"), ArgumentText.wordsOf("# größe\nx".getBytes(StandardCharsets.ISO_8859_1)));
        assertThrows(
                IllegalArgumentException.class, () -> ArgumentText.wordsOf("ab".getBytes(StandardCharsets.UTF_16LE)));
    }

    @Test
    void filesNestAndOtherValuesKeepTheirAtSign() throws IOException {
        String inner = file("inner", "--port 1");
        assertEquals(
                List.of("server", "--id", "n1", "--port", "1", inner, "@absent", "@", "@" + home),
                expand("server", file("outer", "--id n1 " + inner), "@" + inner, "@absent", "@", "@" + home));
    }

    @Test
    void optionsThatTwoFilesIncludeCountOnce() throws IOException {
        String common = file("common", "--port 1");
        String host = file("host", "h");
        String first = file("first", common + " --host " + host);
        String second = file("second", common + " --advertise " + host);
        assertEquals(
                List.of("server", "--port", "1", "--host", "h", "--advertise", "h"),
                expand("server", file("all", first + " " + second)));
        assertEquals(List.of("--port", "1", "--port", "1"), expand(common, common));
    }

    @Test
    void lockNameThatMatchesAFileIsNotReplacedSilently() throws IOException {
        String name = file("job", "a:1");
        CommandRun.of("lock", "acquire", name).assertFailed(2, "could also be a name; write @" + name);
        assertEquals(
                List.of("lock", "watch", "x", "--servers", "a:1"), expand("lock", "watch", "x", "--servers", name));
    }

    @Test
    void everyErrorNamesTheFile() throws IOException {
        CommandRun.of("server", file("quote", "--id n1\n--data 'x"))
                .assertFailed(2, "argument file " + home.resolve("quote") + ": line 2: the quote ' is not closed");
        CommandRun.of("server", file("short", "--id n1"))
                .assertFailed(2, "(with arguments from " + home.resolve("short") + ")");
        CommandRun.of("server", "@absent").assertFailed(2, "(there is no argument file absent)");
        CommandRun.of(file("loop", "@" + home.resolve("loop"))).assertFailed(2, "loop: it includes itself");
        CommandRun.of(file("large", "x".repeat((1 << 20) + 1))).assertFailed(2, "large: the arguments exceed");
        CommandRun.of(file("variable", "backup --data $HOME/kv")).assertFailed(2, "no shell has expanded");
    }

    @Test
    void dataOptionThatMeantAnotherNodesDirectoryIsRefused() throws IOException {
        Path former = home.resolve("kv");
        String arguments = file("n1", "--data " + former + "#2/data");
        assertEquals(List.of("--data", former + "#2/data"), expand(arguments));

        Files.createDirectory(former);
        SegmentedJournal.format(
                new FileStorage(former), new ClusterId("kv"), new NodeId(1), new Incarnation(0x1111111111111111L));

        CommandRun.of("server", arguments)
                .assertFailed(
                        2,
                        "now means " + former + "#2/data, which contains no node. Older releases read it as " + former);
        assertEquals(List.of("--data", former.toString()), expand(file("comment", "--data " + former + " # n1")));
    }

    @Test
    void sizeLimitCoversAllFilesTogether() throws IOException {
        String third = file("third", "#".repeat(400_000));
        assertEquals(List.of(), expand(third, third));
        assertThrows(IllegalArgumentException.class, () -> expand(third, third, third));
    }

    @Test
    void helpNamesArgumentFilesOnce() {
        for (String command : List.of("--help", "server --help", "member add --help")) {
            String help = CommandRun.of(command.split(" ", -1)).assertSucceeded();
            assertEquals(1, help.lines().filter(ArgumentFiles.HELP::equals).count(), help);
        }
        assertTrue(CommandRun.of("member", "add", "--help").out().contains("Exit codes"));
    }
}
