package dev.odradek.broker.config.setting;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The types of settings, with their DescribeConfigs codes.
///
/// Values are held as: BOOLEAN `Boolean`, STRING and CLASS `String`, INT `Integer`, SHORT `Short`,
/// LONG `Long`, DOUBLE `Double`, LIST an unmodifiable `List<String>`, PASSWORD [Password]. Source:
/// Kafka ConfigDef.parseType, ConfigDef.convertToString, DescribeConfigsResponse.ConfigType. A
/// CLASS value is only a name; the class is not loaded.
public enum SettingType {
    BOOLEAN(1, "true or false"),
    STRING(2, "text"),
    INT(3, "a 32-bit integer"),
    SHORT(4, "a 16-bit integer"),
    LONG(5, "a 64-bit integer"),
    DOUBLE(6, "a number"),
    LIST(7, "a comma-separated list"),
    CLASS(8, "a class name"),
    PASSWORD(9, "text");

    /// A comma with its surrounding whitespace. The lookbehind keeps the search linear: otherwise
    /// it would scan a run of spaces again from each of them.
    private static final Pattern COMMA = Pattern.compile("(?:(?<!\\s)\\s++)?,\\s*+");

    private final byte code;
    private final String noun;

    SettingType(int code, String noun) {
        this.code = (byte) code;
        this.noun = noun;
    }

    /// The code of this type in DescribeConfigs.
    public byte code() {
        return code;
    }

    /// The description of this type in error messages.
    public String noun() {
        return noun;
    }

    /// Whether values are numbers or booleans.
    public boolean isScalar() {
        return switch (this) {
            case BOOLEAN, INT, SHORT, LONG, DOUBLE -> true;
            case STRING, LIST, CLASS, PASSWORD -> false;
        };
    }

    /// Parses a value, ignoring surrounding whitespace.
    ///
    /// @return null if the text is not a value of this type
    public @Nullable Object parse(String text) {
        String trimmed = text.trim();
        try {
            return switch (this) {
                case BOOLEAN -> parseBoolean(trimmed);
                case STRING, CLASS -> trimmed;
                case INT -> Integer.valueOf(trimmed);
                case SHORT -> Short.valueOf(trimmed);
                case LONG -> Long.valueOf(trimmed);
                case DOUBLE -> Double.valueOf(trimmed);
                case LIST -> parseList(trimmed);
                case PASSWORD -> new Password(trimmed);
            };
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /// Formats a value as DescribeConfigs shows it; a password is hidden.
    public static String render(Object value) {
        return value instanceof List<?> list
                ? String.join(",", list.stream().map(Object::toString).toList())
                : value.toString();
    }

    /// Splits at commas and drops the whitespace around them. An empty text is an empty list, and
    /// `a,` has an empty second entry.
    public static List<String> parseList(String trimmed) {
        return trimmed.isEmpty() ? List.of() : List.of(COMMA.split(trimmed, -1));
    }

    /// Splits the pairs of a map at commas, ignoring a trailing comma. Source: Kafka
    /// Csv.parseCsvMap.
    public static List<String> parsePairs(String trimmed) {
        return trimmed.isEmpty() ? List.of() : List.of(COMMA.split(trimmed));
    }

    private static @Nullable Boolean parseBoolean(String trimmed) {
        if (trimmed.equalsIgnoreCase("true")) {
            return true;
        }
        return trimmed.equalsIgnoreCase("false") ? false : null;
    }
}
