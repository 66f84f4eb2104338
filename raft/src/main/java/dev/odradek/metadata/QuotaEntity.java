package dev.odradek.metadata;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entity of a client quota: a user, a client ID, both, or an IP address. Each part is a name
/// or the default.
///
/// @param parts at most one per type, sorted by type
public record QuotaEntity(List<Part> parts) implements Comparable<QuotaEntity> {
    /// The entity type of users.
    public static final String USER = "user";

    /// The entity type of client IDs.
    public static final String CLIENT_ID = "client-id";

    /// The entity type of IP addresses.
    public static final String IP = "ip";

    private static final Comparator<Part> PART_ORDER =
            Comparator.comparing(Part::type)
                    .thenComparing(Part::isDefault)
                    .thenComparing(p -> p.name() == null ? "" : p.name());

    /// One part of an entity.
    ///
    /// @param type [#USER], [#CLIENT_ID] or [#IP]
    /// @param name null for the default
    public record Part(String type, @Nullable String name) {
        boolean isDefault() {
            return name == null;
        }
    }

    public QuotaEntity {
        parts = parts.stream().sorted(PART_ORDER).toList();
    }

    public boolean has(String type) {
        return parts.stream().anyMatch(p -> p.type().equals(type));
    }

    @Override
    public int compareTo(QuotaEntity other) {
        Iterator<Part> theirs = other.parts.iterator();
        for (var part : parts) {
            if (!theirs.hasNext()) {
                return 1;
            }
            int order = PART_ORDER.compare(part, theirs.next());
            if (order != 0) {
                return order;
            }
        }
        return theirs.hasNext() ? -1 : 0;
    }
}
