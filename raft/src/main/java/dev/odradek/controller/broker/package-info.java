/// Cluster membership. [RegistrationControl] registers brokers and controllers; [BrokerControl]
/// handles heartbeats, fencing, controlled shutdown and failed directories; [BrokerSessions] holds
/// the heartbeat times, which are not in the metadata log. [ProducerIdControl] allocates blocks of
/// producer IDs to registered brokers.
///
/// Not thread-safe: used only on the controller's task queue.
@NullMarked
package dev.odradek.controller.broker;

import org.jspecify.annotations.NullMarked;
