package dev.odradek.groups.consumer;

import java.util.List;
import java.util.TreeMap;

/// Member IDs that fall into distinct buckets of a small hash table. Assignments depend on the
/// iteration order of members. Within a bucket that is the insertion order, which is arbitrary and
/// differs between the two coordinators.
public final class MemberIds {
    public static final List<String> ALL = all();

    private MemberIds() {}

    private static List<String> all() {
        var byBucket = new TreeMap<Integer, String>();
        for (int i = 0; byBucket.size() < 12; i++) {
            String memberId = "member-" + i;
            int hash = memberId.hashCode();
            byBucket.putIfAbsent((hash ^ (hash >>> 16)) & 15, memberId);
        }
        return List.copyOf(byBucket.values());
    }
}
