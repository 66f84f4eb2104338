package dev.odradek.broker.share;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.partition.DirectoryPools;
import dev.odradek.groups.sharestate.ShareStates;
import java.util.function.Function;

/// What share-partitions work with.
///
/// @param timers runs when locks expire
/// @param workers look for offsets by time, which may wait for a disk
/// @param states the share coordinators
/// @param configs what holds for a group now, by its id
public record ShareContext(
        Clock clock,
        TaskQueue timers,
        DirectoryPools workers,
        ShareStates states,
        Function<String, ShareFetchConfig> configs) {}
