package dev.odradek.broker.coordinator;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.peer.PeerChannels;

/// The dependencies that a broker needs to reach the share coordinators.
///
/// @param brokerId the ID of this node
/// @param listener the inter-broker listener
/// @param local the share coordinator of this node
/// @param timers the queue that runs retries
/// @param timeoutMs the timeout of each request, and the time after which retries stop
public record ShareStateRoutes(
        int brokerId,
        String listener,
        CoordinatorDirectory directory,
        ShareCoordinator local,
        PeerChannels channels,
        Clock clock,
        TaskQueue timers,
        int timeoutMs) {}
