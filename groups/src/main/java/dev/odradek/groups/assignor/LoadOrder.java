package dev.odradek.groups.assignor;

import java.util.Arrays;
import java.util.Comparator;

/// The subscribers of a topic, sorted by load (the number of assigned partitions) and accessed from
/// both ends. The caller increments the load of each member returned as the lightest and decrements
/// the load of each member returned as the heaviest, so one cursor per end is enough to maintain
/// the order:
///
/// ```
///   loads   3 3 2 2 5 7 7 6 6
///               ^       ^
///        next lightest  next heaviest
/// ```
final class LoadOrder {
    private final int[] members;
    private final int[] loads;

    /// Index of the next lightest member, unless the first member is equally light.
    private int lighter;

    /// Index of the next heaviest member, unless the last donor is equally heavy.
    private int heavier;

    private int lastHeaviest;

    /// The exclusive end index of the donors, the members that may still give up a partition.
    private int donorsEnd;

    /// @param members indexes into `loads`, ascending
    /// @param loads partition count by member; owned and updated by the caller
    LoadOrder(int[] members, int[] loads) {
        this.members =
                Arrays.stream(members)
                        .boxed()
                        .sorted(Comparator.comparingInt(member -> loads[member]))
                        .mapToInt(Integer::intValue)
                        .toArray();
        this.loads = loads;
        donorsEnd = members.length;
        heavier = members.length - 1;
    }

    /// Returns the load difference between the heaviest and the lightest member. Valid only before
    /// any load changes.
    int imbalance() {
        return load(members.length - 1) - load(0);
    }

    int lightest() {
        boolean isLighter = lighter < members.length && load(lighter) < load(0);
        int at = isLighter ? lighter : 0;
        lighter = at + 1;
        return members[at];
    }

    boolean hasDonor() {
        return donorsEnd > 0;
    }

    int heaviest() {
        boolean isHeavier = heavier >= 0 && load(heavier) > load(donorsEnd - 1);
        lastHeaviest = isHeavier ? heavier : donorsEnd - 1;
        heavier = lastHeaviest - 1;
        return members[lastHeaviest];
    }

    /// Removes the member last returned by [#heaviest] from the donors because it has no partition
    /// to give up. The last donor takes its place.
    void dropHeaviest() {
        donorsEnd--;
        int dropped = members[lastHeaviest];
        members[lastHeaviest] = members[donorsEnd];
        members[donorsEnd] = dropped;
    }

    private int load(int at) {
        return loads[members[at]];
    }
}
