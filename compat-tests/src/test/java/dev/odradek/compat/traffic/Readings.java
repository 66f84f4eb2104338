package dev.odradek.compat.traffic;

import java.util.Arrays;
import java.util.Optional;

/// The records that a reader found in one partition, indexed by offset from 0.
final class Readings {
    private static final long NOTHING = -1;

    private long[] names = new long[1 << 10];
    private int end;

    Readings() {
        Arrays.fill(names, NOTHING);
    }

    void add(long offset, Numbered.Name name) {
        int at = Math.toIntExact(offset);
        if (at >= names.length) {
            int before = names.length;
            names = Arrays.copyOf(names, Math.max(2 * before, at + 1));
            Arrays.fill(names, before, names.length, NOTHING);
        }
        names[at] = (long) name.writer() << Integer.SIZE | name.number();
        end = Math.max(end, at + 1);
    }

    /// Describes the first offset at which `later` does not hold the record that was read here.
    Optional<String> firstDifference(Readings later) {
        for (int offset = 0; offset < end; offset++) {
            long there = offset < later.end ? later.names[offset] : NOTHING;
            if (names[offset] != NOTHING && names[offset] != there) {
                return Optional.of(
                        "offset "
                                + offset
                                + " held "
                                + name(names[offset])
                                + ", then "
                                + name(there));
            }
        }
        return Optional.empty();
    }

    private static String name(long name) {
        return name == NOTHING
                ? "nothing"
                : "record " + (int) name + " of writer " + (name >>> Integer.SIZE);
    }
}
