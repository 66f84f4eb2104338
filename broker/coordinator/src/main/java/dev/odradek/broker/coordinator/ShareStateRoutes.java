package dev.odradek.broker.coordinator;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.peer.PeerChannels;

/// How a broker gets to the share coordinators.
///
/// @param brokerId of this node
/// @param listener that brokers use among themselves
/// @param local the share coordinator of this node
/// @param timers runs what is asked once more
/// @param timeoutMs how long a broker may take to answer, and after which nothing is asked again
public record ShareStateRoutes(
        int brokerId,
        String listener,
        CoordinatorDirectory directory,
        ShareCoordinator local,
        PeerChannels channels,
        Clock clock,
        TaskQueue timers,
        int timeoutMs) {}
