package dev.odradek.broker.schema;

import dev.odradek.broker.format.BoundedJson;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The Protobuf messages that are more readable as a single value than as an object.
final class WellKnownTypes {
    private static final int NANOS_SCALE = 9;

    private static final Set<String> WRAPPERS =
            Stream.of(
                            "DoubleValue",
                            "FloatValue",
                            "Int64Value",
                            "UInt64Value",
                            "Int32Value",
                            "UInt32Value",
                            "BoolValue",
                            "StringValue",
                            "BytesValue",
                            "Struct",
                            "Value",
                            "ListValue")
                    .map(name -> "google.protobuf." + name)
                    .collect(Collectors.toUnmodifiableSet());

    private WellKnownTypes() {}

    /// Whether the type has only one field, or one oneof, which stands for the whole message.
    static boolean isWrapper(String fullName) {
        return WRAPPERS.contains(fullName);
    }

    /// Writes a time, a field mask or a decimal.
    ///
    /// @return false for other types, and for values outside the range of their type
    static boolean write(ProtoFields fields, BoundedJson out) {
        if (fields.type().getFullName().equals("confluent.type.Decimal")) {
            out.decimal(fields.last(1).bytes().toByteArray(), int32(fields, 3));
            return true;
        }
        String text = text(fields);
        if (text != null) {
            out.string(text);
        }
        return text != null;
    }

    private static @Nullable String text(ProtoFields fields) {
        try {
            return switch (fields.type().getFullName()) {
                case "google.protobuf.Timestamp" ->
                        Instant.ofEpochSecond(fields.last(1).bits(), int32(fields, 2)).toString();
                case "google.protobuf.Duration" ->
                        BigDecimal.valueOf(fields.last(1).bits())
                                        .add(BigDecimal.valueOf(int32(fields, 2), NANOS_SCALE))
                                        .stripTrailingZeros()
                                        .toPlainString()
                                + "s";
                case "google.protobuf.FieldMask" ->
                        fields.all(1).stream()
                                .map(path -> path.bytes().toStringUtf8())
                                .collect(Collectors.joining(","));
                case "google.type.Date" ->
                        LocalDate.of(int32(fields, 1), int32(fields, 2), int32(fields, 3))
                                .toString();
                case "google.type.TimeOfDay" ->
                        LocalTime.of(
                                        int32(fields, 1),
                                        int32(fields, 2),
                                        int32(fields, 3),
                                        int32(fields, 4))
                                .format(DateTimeFormatter.ISO_LOCAL_TIME);
                default -> null;
            };
        } catch (DateTimeException | ArithmeticException _) {
            return null;
        }
    }

    private static int int32(ProtoFields fields, int number) {
        return (int) fields.last(number).bits();
    }
}
