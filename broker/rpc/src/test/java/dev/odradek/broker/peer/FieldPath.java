package dev.odradek.broker.peer;

import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A field of a generated message, at any depth, or the message itself if `fields` is empty.
record FieldPath(Class<? extends Message> message, List<Field> fields) {
    /// Values that are the default of no field.
    private static final Map<Class<?>, Object> UNUSUAL =
            Map.of(
                    Byte.class,
                    (byte) 77,
                    Short.class,
                    (short) 77,
                    Integer.class,
                    77,
                    Long.class,
                    77L,
                    Double.class,
                    77.0,
                    String.class,
                    "unusual",
                    Uuid.class,
                    new Uuid(7, 7),
                    byte[].class,
                    new byte[] {77});

    /// Returns the fields of this struct or of this list's elements; empty for other types.
    List<FieldPath> children() {
        Class<?> type = fields.isEmpty() ? message : elementType(fields.getLast());
        return fieldsOf(type).stream()
                .map(child ->
                        new FieldPath(
                                message, Stream.concat(fields.stream(), Stream.of(child)).toList()))
                .toList();
    }

    /// Builds a message that has the structs that enclose this field, and otherwise only defaults.
    ///
    /// @param isSet whether the field itself differs from its default
    Message build(boolean isSet) throws ReflectiveOperationException {
        Message root = message.getConstructor().newInstance();
        Object struct = root;
        for (Field enclosing : fields.subList(0, fields.size() - 1)) {
            Object inner = elementType(enclosing).getConstructor().newInstance();
            put(struct, enclosing, inner);
            struct = inner;
        }
        if (isSet) {
            change(struct, fields.getLast());
        }
        return root;
    }

    private static void change(Object struct, Field field) throws ReflectiveOperationException {
        Class<?> type = MethodType.methodType(elementType(field)).wrap().returnType();
        if (type == Boolean.class) {
            field.setBoolean(struct, !field.getBoolean(struct));
        } else if (type == RecordBytes.class) {
            field.set(struct, new BufferedRecords(Unpooled.wrappedBuffer(new byte[] {77})));
        } else if (UNUSUAL.containsKey(type)) {
            put(struct, field, UNUSUAL.get(type));
        } else {
            Object inner = type.getConstructor().newInstance();
            if (inner.equals(field.get(struct))) {
                change(inner, fieldsOf(type).getFirst());
            }
            put(struct, field, inner);
        }
    }

    private static void put(Object struct, Field field, Object value)
            throws IllegalAccessException {
        field.set(struct, field.getType() == List.class ? new ArrayList<>(List.of(value)) : value);
    }

    private static Class<?> elementType(Field field) {
        return field.getGenericType() instanceof ParameterizedType list
                ? (Class<?>) list.getActualTypeArguments()[0]
                : field.getType();
    }

    private static List<Field> fieldsOf(Class<?> type) {
        if (!type.getPackageName().equals("dev.odradek.wire.message")) {
            return List.of();
        }
        List<Field> fields =
                Stream.of(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> !field.getName().equals("unknownTaggedFields"))
                        .toList();
        fields.forEach(field -> field.setAccessible(true));
        return fields;
    }

    @Override
    public String toString() {
        return fields.stream()
                .map(Field::getName)
                .collect(Collectors.joining(".", message.getSimpleName() + ".", ""));
    }
}
