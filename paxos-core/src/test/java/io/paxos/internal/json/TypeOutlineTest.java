// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;

/** The members of one cluster may have different versions of Jackson, and must still agree on the catalog. */
final class TypeOutlineTest {
    enum Status {
        @JsonProperty("new")
        NEW
    }

    record Id(@JsonValue UUID value) {}

    sealed interface Payment {}

    record Card(String number, long cents) implements Payment {}

    record Cash(long cents) implements Payment {}

    static final class Wallet {
        Date opened;
        transient int cache;
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record Order(
            Id orderId,
            @JsonProperty("state") @JsonAlias("was") Status status,
            Optional<Integer> rank,
            Map<String, List<Payment>> payments,
            Wallet wallet,
            Object extra,
            Set<Order> parts) {}

    private static String print(TypeOutline outline) {
        return outline.type()
                + (outline.constants().isEmpty() ? "" : outline.constants())
                + (outline.fields().isEmpty()
                        ? ""
                        : outline.fields().stream()
                                .map(field -> field.name() + (field.aliases().isEmpty() ? "" : field.aliases()) + ": "
                                        + print(field.outline()))
                                .collect(Collectors.joining(", ", "(", ")")));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Parcel.class, name = "parcel"),
        @JsonSubTypes.Type(value = Pickup.class, name = "pickup")
    })
    interface Delivery {}

    record Parcel(int grams) implements Delivery {}

    enum Pickup implements Delivery {
        SHOP
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(value = Gift.class, name = "gift"), @JsonSubTypes.Type(Loan.class)})
    interface Grant {}

    record Gift() implements Grant {}

    record Loan() implements Grant {}

    record Shipment(Delivery delivery, Grant grant) {}

    @Test
    void annotatedKindsAreListedOnlyIfEachHasADeclaredName() {
        for (Jackson jackson : List.of(JsonSamples.JACKSON_2, JsonSamples.JACKSON_3)) {
            assertEquals(
                    "object(delivery: object[kind, @type=parcel, @enum=pickup=SHOP](grams: int), grant: object[@type, @type=*])",
                    print(new TableJson<>(Shipment.class, List.of(jackson)).outline()));
        }
    }

    sealed interface Price {}

    record Net(int cents) implements Price {}

    record Gross(int cents) implements Price {}

    sealed interface Offer {}

    record ToFirm(Net price, Net deposit, int days) implements Offer {}

    record ToPerson(Gross price, Parcel deposit, String days) implements Offer {}

    @Test
    void aFieldOfTwoKindsKeepsItsOutlineIfOnlyTheNamesOfKindsDiffer() {
        for (Jackson jackson : List.of(JsonSamples.JACKSON_2, JsonSamples.JACKSON_3)) {
            assertEquals(
                    "object[@type, @type=ToFirm, @type=ToPerson]"
                            + "(price: object[@type, @type=Net, @type=, @type=Gross](cents: int),"
                            + " deposit: any, days: any)",
                    print(new TableJson<>(Offer.class, List.of(jackson)).outline()));
        }
    }

    enum Size {
        SMALL
    }

    enum Speed {
        FAST
    }

    record Named(@JsonAlias("amount") int cents) {}

    record Plain(int cents) {}

    sealed interface Bid {}

    record FirstBid(Net price, int count, Size option, Named fee) implements Bid {}

    record SecondBid(Plain price, Integer count, Speed option, Plain fee) implements Bid {}

    @Test
    void aFieldOfTwoKindsHasNoOutlineIfTheirValuesDifferAndAllowsWhatHasNoKind() {
        assertEquals(
                "object[@type, @type=FirstBid, @type=SecondBid]"
                        + "(price: object[@type, @type=Net, @type=](cents: int), count: any, option: any, fee: any)",
                print(new TableJson<>(Bid.class).outline()));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Void.class)
    @JsonSubTypes(@JsonSubTypes.Type(value = Percent.class, name = "percent"))
    interface Discount {}

    record Percent(int value) implements Discount {}

    @Test
    void aDefaultOfVoidAllowsNoObjectWithoutItsKind() {
        assertEquals("object[@type, @type=percent](value: int)", print(new TableJson<>(Discount.class).outline()));
    }

    @Test
    void bothVersionsOfJacksonGiveTheStoredNamesAndTypes() {
        for (Jackson jackson : List.of(JsonSamples.JACKSON_2, JsonSamples.JACKSON_3)) {
            assertEquals(
                    "object(order_id: UUID, state[was]: enum[new], rank: int,"
                            + " payments: map of list of object[@type, @type=Card, @type=Cash]"
                            + "(number: String, cents: long),"
                            + " wallet: object(opened: Instant), extra: any, parts: list of any)",
                    print(new TableJson<>(Order.class, List.of(jackson)).outline()));
        }
    }
}
