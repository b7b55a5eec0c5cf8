import com.fasterxml.jackson.annotation.*;
import io.paxos.StateMachine;
import io.paxos.typed.*;
import java.util.Objects;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

public final class Rooms {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({@JsonSubTypes.Type(value = Book.class, name = "book"),
                   @JsonSubTypes.Type(value = Cancel.class, name = "cancel")})
    public sealed interface Command { String room(); }
    public record Book(String room, String guest) implements Command {}
    public record Cancel(String room) implements Command {}
    public record Reply(boolean done) {}
    public record Room(String guest) {}

    static final Room FREE = new Room(null);

    static Transition<Room, Reply> apply(Room room, Command command) {
        if (command instanceof Book book) {
            return new Transition<>(room.equals(FREE) ? new Room(book.guest()) : room, new Reply(room.equals(FREE)));
        }
        return new Transition<>(FREE, new Reply(!room.equals(FREE)));
    }

    static void check(Command command) { // Jackson decodes a missing field as null.
        Objects.requireNonNull(command.room(), "room");
        if (command instanceof Book book) Objects.requireNonNull(book.guest(), "guest");
    }

    static final JsonMapper LENIENT = new JsonMapper();
    static final JsonMapper STRICT =
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    static <T> Codec<T> json(JsonMapper mapper, Class<T> type) {
        return Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, type));
    }

    public static final Codecs<Command, Reply, String, Room> CODECS =
            Codecs.of(json(STRICT, Command.class), json(LENIENT, Reply.class))
                    .withQueries(Codec.STRING, json(LENIENT, Room.class));

    public static StateMachine machine() {
        return ValueMachine.of(CODECS, FREE, json(STRICT, Room.class), Rooms::apply)
                .withValidation(Rooms::check)
                .withQueries((room, name) -> room)
                .perKey(Command::room, name -> name); // Always last.
    }
}
