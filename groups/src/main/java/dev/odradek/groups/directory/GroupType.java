package dev.odradek.groups.directory;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The protocol that a group uses. A group ID belongs to one type at a time.
public enum GroupType {
    CLASSIC("classic"),
    CONSUMER("consumer"),
    SHARE("share"),
    STREAMS("streams");

    private final String wireName;

    GroupType(String wireName) {
        this.wireName = wireName;
    }

    /// Returns the name as ListGroups reports it.
    public String wireName() {
        return wireName;
    }

    /// @return the type with the given case-insensitive name, or null if unknown
    public static @Nullable GroupType of(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        for (GroupType type : values()) {
            if (type.wireName.equals(lower)) {
                return type;
            }
        }
        return null;
    }
}
