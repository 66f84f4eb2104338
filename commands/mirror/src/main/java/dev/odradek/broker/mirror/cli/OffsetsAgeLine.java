package dev.odradek.broker.mirror.cli;

import static dev.odradek.broker.mirror.cluster.NameList.abbreviate;

import dev.odradek.broker.mirror.groups.OffsetsAge;
import dev.odradek.wire.OffsetsCopy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Prints an [OffsetsAge], for `describe` and `stop --now`.
final class OffsetsAgeLine {

    private OffsetsAgeLine() {}

    static void print(OffsetsAge age, long nowMs, Output output) {
        OffsetsCopy copy = age.copy();
        Long seconds = copy == null ? null : Math.max(0, nowMs - copy.timeMs()) / 1000;
        String message =
                copy == null
                        ? "No complete copy of group offsets is recorded for %s. Groups may have old offsets or none, unless the copier is of release 1.1.0, which records no copies"
                                .formatted(abbreviate(age.topics()))
                        : "Group offsets%s were last copied %s seconds ago, at %s, for %s"
                                .formatted(
                                        copy.groups().isEmpty() ? "" : " of " + copy.groups(),
                                        seconds,
                                        Instant.ofEpochMilli(copy.timeMs())
                                                .truncatedTo(ChronoUnit.SECONDS),
                                        abbreviate(age.topics()));
        output.print(
                "offsets",
                message,
                json -> json.field("topics", age.topics()).field("ageSeconds", seconds));
    }
}
