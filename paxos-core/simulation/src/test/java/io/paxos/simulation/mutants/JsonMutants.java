// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that let JSON change a value, or give equal values different bytes. */
final class JsonMutants {

    private static final String SCRIPTED = "that test needs no seed";

    private JsonMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("json-is-not-compared", "C1", "a value is stored although it reads back as another")
                        .in("JsonCodec", "if (difference != null) {", "if (difference != null && json.length == 0) {")
                        .caughtBy("JsonCodecTest#aValueThatWouldChangeIsRefusedWithItsField", SCRIPTED),
                Mutant.of("json-keeps-hash-order", "C1", "equal maps have other bytes on another node")
                        .in(
                                "ValueOrder",
                                "instanceof HashMap) {\n            return false;",
                                "instanceof HashMap) {\n            return true;")
                        .caughtBy("JsonCodecTest#aCollectionWithoutAnOrderIsSorted", SCRIPTED),
                Mutant.of("old-format-converts", "C1", "a row of the first format is read with a changed value")
                        .in("TableJson", " || surplus.hasChangedValue()", "")
                        .caughtBy("TableJsonTest#whatTheOldCodeMisreadIsReadAsItWasStored", SCRIPTED),
                Mutant.of("row-ignores-switch", "V12", "a row has the new format while a member runs the old code")
                        .in("TableJson", "if (!usesNewFormats.getAsBoolean()) {", "if (usesNewFormats == null) {")
                        .caughtBy("TableJsonTest#beforeTheSwitchARowIsWrittenForTheOldCode", SCRIPTED));
    }
}
