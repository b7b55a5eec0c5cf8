import io.paxos.typed.*;

record Movement(String account, long cents) {
    static final Codec<Movement> CODEC = Codec.of(
            movement -> Codec.STRING.encode(movement.cents + " " + movement.account),
            bytes -> parse(Codec.STRING.decode(bytes)));
    static final Codec<Boolean> BOOKED = Codec.of(yes -> new byte[] {(byte) (yes ? 1 : 0)}, bytes -> bytes[0] == 1);
    static final Codecs<Movement, Boolean, String, Long> CODECS =
            Codecs.of(CODEC, BOOKED).withQueries(Codec.STRING, Codec.LONG);

    private static Movement parse(String text) {
        if (!text.matches("-?[0-9]{1,12} [!-~]{1,64}")) {
            throw new IllegalArgumentException("expected up to 12 digits and an account, such as -250 alice");
        }
        int space = text.indexOf(' ');
        return new Movement(text.substring(space + 1), Long.parseLong(text.substring(0, space)));
    }
}
