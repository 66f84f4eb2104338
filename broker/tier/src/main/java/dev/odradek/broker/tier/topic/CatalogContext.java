package dev.odradek.broker.tier.topic;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;

/// The services that the parts of the catalog share.
///
/// @param queue owns the state of all parts
/// @param failures logs problems, which usually affect many partitions at once
record CatalogContext(
        int nodeId,
        CatalogSettings settings,
        Brokers brokers,
        TaskQueue queue,
        Clock clock,
        RateLimitedLog failures) {}
