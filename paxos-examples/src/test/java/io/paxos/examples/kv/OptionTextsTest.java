// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class OptionTextsTest {

    @Test
    void everyVisibleOptionHasAHelpText() {
        assertDescribed(Main.commandLine());
    }

    private static void assertDescribed(CommandLine command) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            assertFalse(
                    !option.hidden() && String.join("", option.description()).isBlank(),
                    "options.properties lacks " + command.getCommandName() + " " + option.longestName());
        }
        command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .forEach(OptionTextsTest::assertDescribed);
    }
}
