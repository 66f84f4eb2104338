package dev.odradek.broker.verify;

import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A problem in one file or directory.
///
/// @param partition null if the file belongs to no partition
/// @param range null unless records are affected
record VerifyFinding(
        Kind kind,
        Path file,
        @Nullable TopicPartition partition,
        @Nullable DamagedRange range,
        String problem) {
    enum Kind {
        DAMAGE("damage", "Damaged"),
        /// The file could not be read, so its state is unknown.
        UNCHECKED("unchecked", "Not checked"),
        /// A crash, compaction or an operator may have left this, without a loss of committed
        /// records.
        NOTE("notes", "Probably harmless");

        final String field;
        final String heading;

        Kind(String field, String heading) {
            this.field = field;
            this.heading = heading;
        }
    }

    String text() {
        return range == null
                ? file + ": " + problem
                : "%s: %s, at byte %s: %s"
                        .formatted(file, range.offsets(), range.fromPosition(), problem);
    }

    JsonObject json() {
        var json = new JsonObject().with("file", file.toString());
        if (partition != null) {
            json.with("topic", partition.topic()).with("partition", partition.partition());
        }
        if (range != null) {
            json.with("position", range.fromPosition());
            if (range.untilOffset() > range.fromOffset()) {
                json.with("firstOffset", range.fromOffset())
                        .with(
                                "lastOffset",
                                range.untilOffset() == Long.MAX_VALUE
                                        ? null
                                        : (Long) (range.untilOffset() - 1));
            }
        }
        return json.with("problem", problem);
    }
}
