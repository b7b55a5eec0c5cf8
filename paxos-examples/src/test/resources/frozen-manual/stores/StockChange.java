import io.paxos.typed.Codec;

/** A command that adds to the stock of an item, or takes from it if the amount is negative. */
record StockChange(String item, int amount) {
    /** Encodes a change as text, such as {@code "-2 tea"}. */
    static final Codec<StockChange> CODEC = Codec.of(
            change -> Codec.STRING.encode(change.amount + " " + change.item),
            bytes -> parse(Codec.STRING.decode(bytes)));

    private static StockChange parse(String text) {
        String[] words = text.split(" ", 2);
        if (words.length < 2) {
            throw new IllegalArgumentException("expected an amount and an item");
        }
        return new StockChange(words[1], Integer.parseInt(words[0]));
    }
}
