package dev.odradek.broker.console.decode;

import dev.odradek.broker.format.BoundedJson;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes any generated message as JSON, with the field names of Kafka's schema. It uses
/// reflection, so the record types of a new Kafka release need no code here. A field that the
/// record's version lacks has its default value.
final class MessageFields {
    private static final String UNKNOWN_TAGS = "unknownTaggedFields";

    private static final ClassValue<List<Field>> FIELDS =
            new ClassValue<>() {
                @Override
                protected List<Field> computeValue(Class<?> type) {
                    List<Field> fields =
                            Stream.of(type.getDeclaredFields())
                                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                                    .toList();
                    fields.forEach(field -> field.setAccessible(true));
                    return fields;
                }
            };

    private final BoundedJson out;

    /// Whether the message describes a classic group of consumers, whose subscriptions and
    /// assignments are embedded messages.
    private final boolean hasConsumerProtocol;

    private MessageFields(BoundedJson out, boolean hasConsumerProtocol) {
        this.out = out;
        this.hasConsumerProtocol = hasConsumerProtocol;
    }

    static void write(Message message, BoundedJson out) {
        boolean hasConsumerProtocol =
                message instanceof GroupMetadataValue group
                        && group.protocolType().equals("consumer");
        new MessageFields(out, hasConsumerProtocol).struct(message);
    }

    private void value(@Nullable Object value) {
        switch (value) {
            case null -> out.nullValue();
            case String text -> out.string(text);
            case Uuid id -> out.string(id.toString());
            case Boolean bool -> out.bool(bool);
            case Double number -> out.number(number.doubleValue());
            case Number number -> out.number(number.longValue());
            case byte[] bytes -> out.bytes(bytes);
            case List<?> elements -> {
                out.beginArray();
                elements.forEach(this::value);
                out.endArray();
            }
            default -> struct(value);
        }
    }

    private void struct(Object struct) {
        out.beginObject();
        for (Field field : FIELDS.get(struct.getClass())) {
            String name = field.getName();
            Object value = get(field, struct);
            if (!(name.equals(UNKNOWN_TAGS) && List.of().equals(value))) {
                out.name(name);
                value(
                        hasConsumerProtocol && value instanceof byte[] bytes
                                ? embedded(name, bytes)
                                : value);
            }
        }
        out.endObject();
    }

    private static @Nullable Object get(Field field, Object struct) {
        try {
            return field.get(struct);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the message in a field of a consumer, or else the bytes: clients can send anything.
    /// Newer versions of the consumer protocol only append fields.
    private static Object embedded(String name, byte[] bytes) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(bytes));
        try {
            return switch (name) {
                case "subscription" ->
                        ConsumerProtocolSubscription.read(
                                reader,
                                version(reader, ConsumerProtocolSubscription.HIGHEST_VERSION));
                case "assignment" ->
                        ConsumerProtocolAssignment.read(
                                reader,
                                version(reader, ConsumerProtocolAssignment.HIGHEST_VERSION));
                default -> bytes;
            };
        } catch (MalformedMessageException | UnsupportedVersionException _) {
            return bytes;
        }
    }

    private static short version(MessageReader reader, short highest) {
        return (short) Math.min(reader.readShort(), highest);
    }
}
