package dev.odradek.broker.config.setting;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Offsets of a partition, written as `topicId:partition:first-last`. The topic ID keeps a
/// forgotten setting from applying to a later topic of the same name.
public record PartitionRange(PartitionId partition, long firstOffset, long lastOffset) {
    private static final Pattern TEXT =
            Pattern.compile("([\\w-]{22}):(\\d{1,9}):(\\d{1,18})-(\\d{1,18})");

    public static Optional<PartitionRange> parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        var partition =
                new PartitionId(Uuid.parse(parts.group(1)), Integer.parseInt(parts.group(2)));
        return Optional.of(
                        new PartitionRange(
                                partition,
                                Long.parseLong(parts.group(3)),
                                Long.parseLong(parts.group(4))))
                .filter(range -> range.firstOffset <= range.lastOffset);
    }

    @Override
    public String toString() {
        return partition.topicId()
                + ":"
                + partition.partition()
                + ":"
                + firstOffset
                + "-"
                + lastOffset;
    }
}
