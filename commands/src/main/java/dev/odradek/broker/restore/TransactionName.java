package dev.odradek.broker.restore;

import dev.odradek.wire.TopicPartition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies a transaction in one partition on the command line, as in `payments-0@4`.
record TransactionName(TopicPartition partition, long firstOffset) {
    private static final Pattern FORMAT = Pattern.compile("([\\w.-]+)-(\\d{1,9})@(\\d+)");

    /// @throws IllegalArgumentException if the text has another format
    static TransactionName parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(text + " is not a transaction name");
        }
        return new TransactionName(
                new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))),
                Long.parseLong(parts.group(3)));
    }

    @Override
    public String toString() {
        return partition + "@" + firstOffset;
    }
}
