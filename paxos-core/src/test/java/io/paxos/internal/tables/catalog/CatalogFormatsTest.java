// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.RowKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The formats stay as {@code docs/reference/tables-format.md} gives them, and each parser refuses or is exact. */
final class CatalogFormatsTest {
    enum Status {
        NEW,
        PAID
    }

    record Address(String zip) {}

    record Order(Status status, Instant due, List<Address> former, Address address, int count) {}

    private static final SchemaFit FIT = new SchemaFit(
            new TableJson<>(Order.class).outline(),
            DeclaredChanges.NONE
                    .dropping(List.of("note"))
                    .renaming("former.code", "zip")
                    .converting(
                            "due",
                            new DeclaredChanges.Conversion(
                                    new TableJson<>(Long.class).outline(),
                                    millis -> "\"1970-01-01T00:00:00Z\"".getBytes(UTF_8))),
            Catalog.empty("orders").renamedTo("sales").withKeyConstants(List.of("region.EU")));

    private static final IndexDefinition INDEX = new IndexDefinition(
            true,
            List.of(
                    new IndexPart(
                            FIT.stepsOf("address.zip"),
                            IndexKind.TEXT,
                            FieldDefaults.NONE,
                            List.of(TextRule.LOWER_CASE, TextRule.STRIPPED)),
                    new IndexPart(FIT.stepsOf("due"), IndexKind.INSTANT, FieldDefaults.NONE, List.of()),
                    new IndexPart(FIT.stepsOf("count"), IndexKind.NUMBER, new FieldDefaults("0", "null"), List.of())));

    private static final String ROW = "{\"due@2\":\"1970-01-01T00:00:01Z\",\"former\":[{\"code\":\"\\u0041\\\"\"}],"
            + "\"address\":{\"zip\":\"a\"}}\n";

    @Test
    void theSampleOfACatalogIsWrittenAndRead() throws IOException {
        Catalog catalog = FIT.catalog().withIndex(INDEX, StoredIndex.State.BUILDING);
        byte[] sample = GoldenFile.read("tables", "catalog-1.hex");

        assertEquals(GoldenFile.print(sample), GoldenFile.print(CatalogCodec.encode(catalog)));
        assertEquals(catalog, CatalogCodec.decode(sample));
        assertEquals("the unique index of sales on address.zip, due, count", catalog.describe(INDEX));
    }

    @Test
    void theMarksOfADropAndOfARenameNeverChange() throws IOException {
        byte[] marks =
                RowKeys.concat(CatalogKeys.dropOf("trials", "2027-03"), CatalogKeys.renameOf("stock", "inventory"));

        assertEquals(GoldenFile.print(GoldenFile.read("tables", "marks.hex")), GoldenFile.print(marks));
    }

    @Test
    void theValuesOfAnEntryNeverChange() {
        assertEquals(
                "016100" + "01800000000000000100000000" + "0103",
                HexFormat.of()
                        .formatHex(INDEX.findValues(ROW.getBytes(UTF_8))
                                .orElseThrow()
                                .bytes()));
        assertEquals("010480000002313200", hexOf(IndexKind.NUMBER, "12.0"));
        assertEquals("01027fffffffcaff", hexOf(IndexKind.NUMBER, "-0.5"));
        assertEquals("0101", hexOf(IndexKind.BOOLEAN, "true"));
        assertEquals("018000000000000001", hexOf(IndexKind.DATE, "\"1970-01-02\""));
        assertEquals("01800000000000003c00000000", hexOf(IndexKind.DATE_TIME, "\"1970-01-01T00:01:00\""));
        assertEquals("01800000000000000000000000", hexOf(IndexKind.INSTANT, "\"1970-01-01T01:00:00+01:00\""));
        assertEquals("0100000000000000010000000000000002", hexOf(IndexKind.UUID, "\"" + new UUID(1, 2) + "\""));
        assertEquals("00", hexOf(IndexKind.TEXT, "null"));
    }

    private static String hexOf(IndexKind kind, String json) {
        var bytes = new ByteArrayOutputStream();
        kind.write(JsonSlice.of(json.getBytes(UTF_8)), bytes);
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Test
    void numbersHaveTheOrderOfTheirValues() {
        var random = new SplittableRandom(1);
        Supplier<BigDecimal> numbers = () -> BigDecimal.valueOf(random.nextInt(-120, 120), random.nextInt(-2, 3));
        for (int i = 0; i < 5_000; i++) {
            BigDecimal one = numbers.get();
            BigDecimal other = numbers.get();
            int order = hexOf(IndexKind.NUMBER, one.toString()).compareTo(hexOf(IndexKind.NUMBER, other.toString()));
            assertEquals(one.compareTo(other), Integer.signum(order), one + " and " + other);
        }
        List<String> extremes = Stream.of("null", "\"-Infinity\"", "-1e300", "-0.0", "1e300", "\"Infinity\"", "\"NaN\"")
                .map(json -> hexOf(IndexKind.NUMBER, json))
                .toList();
        assertEquals(extremes.stream().sorted().distinct().toList(), extremes);
    }

    @Test
    void aTranslatedRowKeepsItsFormatAndItsTexts() {
        byte[] translated = FIT.translation().toCode(ROW.getBytes(UTF_8));

        assertEquals(ROW.replace("due@2", "due").replace("code", "zip"), new String(translated, UTF_8));
        assertEquals(ROW, new String(FIT.translation().toStored(translated), UTF_8));
    }

    /** Returns each beginning of the sample, and a copy with each byte changed. */
    private static Stream<byte[]> variantsOf(byte[] sample) {
        var random = new SplittableRandom(1);
        return IntStream.range(0, sample.length).boxed().flatMap(at -> {
            byte[] changed = sample.clone();
            changed[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            return Stream.of(changed, Arrays.copyOf(sample, at + 1));
        });
    }

    static Stream<byte[]> catalogs() throws IOException {
        return variantsOf(GoldenFile.read("tables", "catalog-1.hex"));
    }

    static Stream<byte[]> rows() {
        return variantsOf(ROW.getBytes(UTF_8));
    }

    @MethodSource("catalogs")
    @FuzzTest(maxDuration = "1m")
    void aCatalogIsDecodedOrRefused(byte[] bytes) {
        Catalog catalog;
        try {
            catalog = CatalogCodec.decode(bytes);
        } catch (IllegalArgumentException refused) {
            return;
        }
        assertArrayEquals(bytes, CatalogCodec.encode(catalog));
        catalog.indexes()
                .forEach(
                        index -> assertTrue(catalog.describe(index.definition()).contains(catalog.name())));
    }

    @MethodSource("rows")
    @FuzzTest(maxDuration = "1m")
    void aRowIsIndexedAndTranslatedOrRefused(byte[] row) {
        Optional<IndexDefinition.Values> values = INDEX.findValues(row);
        values.ifPresent(_ -> INDEX.findBrokenRule(row).ifPresent(rule -> assertNotEquals(TextRule.UPPER_CASE, rule)));
        byte[] rewritten;
        try {
            JsonSlice object = JsonSlice.of(row);
            rewritten = object.withMembers(object.members()).toBytes();
            var _ = FIT.translation().toCode(row);
        } catch (IllegalArgumentException refused) {
            return;
        }
        assertArrayEquals(
                values.map(IndexDefinition.Values::bytes).orElse(null),
                INDEX.findValues(rewritten).map(IndexDefinition.Values::bytes).orElse(null));
    }
}
