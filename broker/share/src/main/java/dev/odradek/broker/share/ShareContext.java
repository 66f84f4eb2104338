package dev.odradek.broker.share;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.deadletter.DeadLetterWriter;
import dev.odradek.groups.sharestate.ShareStates;
import java.util.function.Function;

/// The dependencies of share-partitions.
///
/// @param timers runs acquisition lock expirations and repeats failed state writes
/// @param states the client of the share coordinators
/// @param deadLetters writes to the dead-letter topics
/// @param configs returns the current config of a group by its ID
public record ShareContext(
        Clock clock,
        TaskQueue timers,
        ShareStates states,
        DeadLetterWriter deadLetters,
        Function<String, ShareFetchConfig> configs) {}
