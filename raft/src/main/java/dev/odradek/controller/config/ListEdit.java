package dev.odradek.controller.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Edits of a config whose value is a comma-separated list. Whitespace around entries is ignored.
public final class ListEdit {
    private ListEdit() {}

    /// Returns the list with the entries of `added` appended, except for those that it already
    /// contains.
    public static String append(@Nullable String list, @Nullable String added) {
        List<String> entries = entries(list);
        Set<String> present = new HashSet<>(entries);
        entries(added).stream().filter(present::add).forEach(entries::add);
        return String.join(",", entries);
    }

    /// Returns the list without the entries of `removed`.
    public static String subtract(@Nullable String list, @Nullable String removed) {
        List<String> entries = entries(list);
        entries.removeAll(new HashSet<>(entries(removed)));
        return String.join(",", entries);
    }

    private static List<String> entries(@Nullable String list) {
        List<String> entries = new ArrayList<>();
        for (String entry : list == null ? new String[0] : list.split(",", -1)) {
            if (!entry.isBlank()) {
                entries.add(entry.strip());
            }
        }
        return entries;
    }
}
