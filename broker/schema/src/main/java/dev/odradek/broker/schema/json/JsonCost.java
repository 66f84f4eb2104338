package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

/// Estimates the `Steps` that work on JSON values takes. A short scalar takes one.
final class JsonCost {
    private static final int CHARS_PER_STEP = 32;
    private static final int MEMBERS_PER_STEP = 4;

    /// Division, and conversion to and from text, are quadratic in the digits of a number.
    private static final int SQUARED_DIGITS_PER_STEP = 256;

    private static final int BITS_PER_DIGIT = 3;

    private JsonCost() {}

    /// Returns the steps for reading a whole value.
    static long of(JsonNode value) {
        long steps = 1 + (value.isContainerNode() ? 0 : ofTopLevel(value));
        for (Map.Entry<String, JsonNode> member : value.properties()) {
            steps += ofText(member.getKey());
        }
        for (JsonNode child : value) {
            steps += of(child);
        }
        return steps;
    }

    static long of(List<JsonNode> values) {
        return values.stream().mapToLong(JsonCost::of).sum();
    }

    /// Returns the steps, beyond the first, for reading a scalar or for iterating over members.
    static long ofTopLevel(JsonNode value) {
        if (value.isNumber()) {
            long digits = digits(value);
            return digits * digits / SQUARED_DIGITS_PER_STEP;
        }
        return value.isTextual() ? ofText(value.textValue()) : value.size() / MEMBERS_PER_STEP;
    }

    static long ofText(String text) {
        return text.length() / CHARS_PER_STEP;
    }

    /// Includes the zeros that an exponent stands for.
    private static int digits(JsonNode number) {
        if (number.isBigDecimal()) {
            BigDecimal value = number.decimalValue();
            return Math.max(value.precision(), Math.abs(value.scale()));
        }
        if (number.isBigInteger()) {
            return number.bigIntegerValue().bitLength() / BITS_PER_DIGIT;
        }
        double value = number.doubleValue();
        return value == 0 ? 0 : Math.abs(Math.getExponent(value)) / BITS_PER_DIGIT;
    }
}
