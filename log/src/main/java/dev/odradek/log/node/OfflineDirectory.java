package dev.odradek.log.node;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A failed log directory and the partitions that went offline with it.
///
/// @param id the directory ID, or null if it has none or it could not be read
/// @param partitions the partitions whose logs were in the directory
public record OfflineDirectory(
        Path path, @Nullable Uuid id, String reason, Set<TopicPartition> partitions) {
    public OfflineDirectory {
        partitions = Collections.unmodifiableSet(new TreeSet<>(partitions));
    }
}
