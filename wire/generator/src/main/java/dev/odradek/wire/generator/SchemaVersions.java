package dev.odradek.wire.generator;

/// An inclusive range of versions; empty if `lowest` is greater than `highest`.
record SchemaVersions(int lowest, int highest) {

    static final SchemaVersions NONE = new SchemaVersions(0, -1);

    private static final int OPEN_END = Short.MAX_VALUE;

    /// Parses a range such as `3`, `3-7`, `3+` or `none`.
    static SchemaVersions parse(String text) {
        String range = text.strip();
        if (range.equals("none")) {
            return NONE;
        }
        if (range.endsWith("+")) {
            return new SchemaVersions(
                    Integer.parseInt(range.substring(0, range.length() - 1)), OPEN_END);
        }
        int dash = range.indexOf('-');
        if (dash < 0) {
            return new SchemaVersions(Integer.parseInt(range), Integer.parseInt(range));
        }
        return new SchemaVersions(
                Integer.parseInt(range.substring(0, dash)),
                Integer.parseInt(range.substring(dash + 1)));
    }

    boolean isEmpty() {
        return lowest > highest;
    }

    boolean isOpenEnded() {
        return highest == OPEN_END;
    }

    boolean contains(int version) {
        return version >= lowest && version <= highest;
    }

    /// Whether every version of `other` is in this range.
    boolean covers(SchemaVersions other) {
        return other.isEmpty() || (lowest <= other.lowest && highest >= other.highest);
    }

    SchemaVersions and(SchemaVersions other) {
        SchemaVersions both =
                new SchemaVersions(
                        Math.max(lowest, other.lowest), Math.min(highest, other.highest));
        return both.isEmpty() ? NONE : both;
    }

    /// Returns a Java condition that is true if `version`, which is known to be within `all`, is in
    /// this range. The condition is never constant, because the caller has already checked
    /// [#covers] and [#isEmpty].
    String condition(SchemaVersions all) {
        if (lowest == highest) {
            return "version == " + lowest;
        }
        if (lowest <= all.lowest) {
            return "version <= " + highest;
        }
        if (highest >= all.highest) {
            return "version >= " + lowest;
        }
        return "version >= " + lowest + " && version <= " + highest;
    }

    /// Returns a Java condition that is true if `version`, which is known to be within `all`, is
    /// outside this range.
    String exclusion(SchemaVersions all) {
        if (lowest == highest) {
            return "version != " + lowest;
        }
        if (lowest <= all.lowest) {
            return "version > " + highest;
        }
        if (highest >= all.highest) {
            return "version < " + lowest;
        }
        return "(version < " + lowest + " || version > " + highest + ")";
    }

    /// The range in words, for a comment.
    String inWords() {
        return lowest == highest ? "version " + lowest : "versions " + lowest + " to " + highest;
    }
}
