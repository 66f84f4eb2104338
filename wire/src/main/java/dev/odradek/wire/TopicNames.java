package dev.odradek.wire;

import java.util.Optional;

/// The rule for legal topic names. Source: kafka-clients 4.3.1 Topic.
public final class TopicNames {
    private static final int LENGTH_MAX = 249;

    /// The limit of most file systems for the name of a file.
    private static final int FILE_NAME_LENGTH_MAX = 255;

    private TopicNames() {}

    public static boolean isLegal(String name) {
        return validationError(name).isEmpty();
    }

    /// Whether a log directory can hold the partition. The longest legal names leave room for five
    /// digits.
    public static boolean fitsDirectoryName(String name, int partition) {
        return new TopicPartition(name, partition).toString().length() <= FILE_NAME_LENGTH_MAX;
    }

    /// Returns Kafka's error message for an illegal name, or empty for a legal one.
    public static Optional<String> validationError(String name) {
        String validationError = null;
        if (name.isEmpty()) {
            validationError = "the empty string is not allowed";
        } else if (name.equals(".")) {
            validationError = "'.' is not allowed";
        } else if (name.equals("..")) {
            validationError = "'..' is not allowed";
        } else if (name.length() > LENGTH_MAX) {
            validationError =
                    "the length of '"
                            + name
                            + "' is longer than the max allowed length "
                            + LENGTH_MAX;
        } else if (!name.chars().allMatch(TopicNames::isLegalCharacter)) {
            validationError =
                    "'"
                            + name
                            + "' contains one or more characters other than ASCII alphanumerics,"
                            + " '.', '_' and '-'";
        }
        return Optional.ofNullable(validationError).map(f -> "Topic name is invalid: " + f);
    }

    private static boolean isLegalCharacter(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }
}
