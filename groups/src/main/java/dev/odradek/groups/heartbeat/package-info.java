/// The common parts of the three heartbeat protocols: consumer (KIP-848), share (KIP-932) and
/// streams (KIP-1071). Each protocol's package builds on this one, and on none of the other two.
///
/// - Groups and members: [HeartbeatGroup], [HeartbeatMember], [GroupEpochs], [MemberEpochs].
/// - Topic metadata, and detecting that it changed: [TopicsView], [TopicsHash].
/// - Timeouts: [HeartbeatTimes], [MemberTimers].
/// - Validation: [HeartbeatError] for heartbeats, [OffsetChecks] for offset commits and fetches.
///
/// Threads: the shard's owner.
@NullMarked
package dev.odradek.groups.heartbeat;

import org.jspecify.annotations.NullMarked;
