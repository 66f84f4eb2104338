package dev.odradek.broker.mirror.cluster;

import java.util.List;
import java.util.stream.Collectors;

/// Formats lists of topics, partitions or groups for one line of output.
public final class NameList {
    private static final int NAMES_PER_LINE = 10;

    private NameList() {}

    /// Joins the first [#NAMES_PER_LINE] items, and counts the others.
    public static String abbreviate(List<?> items) {
        String listed =
                items.stream()
                        .limit(NAMES_PER_LINE)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "));
        return items.size() <= NAMES_PER_LINE
                ? listed
                : "%s and %s more, which --json lists"
                        .formatted(listed, items.size() - NAMES_PER_LINE);
    }
}
