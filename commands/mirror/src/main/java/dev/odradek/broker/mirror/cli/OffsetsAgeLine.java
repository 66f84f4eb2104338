package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.groups.OffsetsAge;
import dev.odradek.wire.OffsetsCopy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Prints an [OffsetsAge], for `describe` and `stop --now`.
final class OffsetsAgeLine {
    private static final int TOPICS_PER_LINE = 10;

    private OffsetsAgeLine() {}

    static void print(OffsetsAge age, long nowMs, Output output) {
        OffsetsCopy copy = age.copy();
        Long seconds = copy == null ? null : Math.max(0, nowMs - copy.timeMs()) / 1000;
        String message =
                copy == null
                        ? "No complete copy of group offsets is recorded for %s. Groups may have old offsets or none, unless the copier is of release 1.1.0, which records no copies"
                                .formatted(names(age.topics()))
                        : "Group offsets%s were last copied %s seconds ago, at %s, for %s"
                                .formatted(
                                        copy.groups().isEmpty() ? "" : " of " + copy.groups(),
                                        seconds,
                                        Instant.ofEpochMilli(copy.timeMs())
                                                .truncatedTo(ChronoUnit.SECONDS),
                                        names(age.topics()));
        output.print(
                "offsets",
                message,
                json -> json.field("topics", age.topics()).field("ageSeconds", seconds));
    }

    private static String names(List<String> topics) {
        int listed = Math.min(topics.size(), TOPICS_PER_LINE);
        String names = String.join(", ", topics.subList(0, listed));
        return listed == topics.size()
                ? names
                : "%s and %s more, which --json lists".formatted(names, topics.size() - listed);
    }
}
