package lock;

/**
 * Identifies one grant of a lock by the log position of its command. Later grants have higher tokens.
 *
 * @param slot the slot in the log
 * @param index the command's index within the slot
 */
public record FencingToken(long slot, int index) implements Comparable<FencingToken> {

    /** Lower than the token of any grant. */
    public static final FencingToken NONE = new FencingToken(0, 0);

    public FencingToken {
        if (slot < 0 || index < 0) {
            throw new IllegalArgumentException("token: " + slot + ":" + index + " is negative");
        }
    }

    /**
     * Parses the format of {@link #toString}, such as {@code 17:0}.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static FencingToken parse(String text) {
        if (!text.matches("\\d{1,18}:\\d{1,9}")) {
            throw new IllegalArgumentException("token: '" + text + "' is not of the form 17:0");
        }
        int colon = text.indexOf(':');
        return new FencingToken(Long.parseLong(text.substring(0, colon)), Integer.parseInt(text.substring(colon + 1)));
    }

    @Override
    public int compareTo(FencingToken other) {
        int bySlot = Long.compare(slot, other.slot);
        return bySlot != 0 ? bySlot : Integer.compare(index, other.index);
    }

    @Override
    public String toString() {
        return slot + ":" + index;
    }
}
