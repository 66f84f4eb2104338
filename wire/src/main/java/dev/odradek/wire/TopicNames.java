package dev.odradek.wire;

import java.util.Optional;

/// The rule for legal topic names. Source: kafka-clients 4.3.1 Topic.
public final class TopicNames {
    private static final int LENGTH_MAX = 249;

    private TopicNames() {}

    public static boolean isLegal(String name) {
        return fault(name).isEmpty();
    }

    /// Returns Kafka's error message for an illegal name, or empty for a legal one.
    public static Optional<String> fault(String name) {
        String fault = null;
        if (name.isEmpty()) {
            fault = "the empty string is not allowed";
        } else if (name.equals(".")) {
            fault = "'.' is not allowed";
        } else if (name.equals("..")) {
            fault = "'..' is not allowed";
        } else if (name.length() > LENGTH_MAX) {
            fault =
                    "the length of '"
                            + name
                            + "' is longer than the max allowed length "
                            + LENGTH_MAX;
        } else if (!name.chars().allMatch(TopicNames::isLegalCharacter)) {
            fault =
                    "'"
                            + name
                            + "' contains one or more characters other than ASCII alphanumerics,"
                            + " '.', '_' and '-'";
        }
        return Optional.ofNullable(fault).map(f -> "Topic name is invalid: " + f);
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
