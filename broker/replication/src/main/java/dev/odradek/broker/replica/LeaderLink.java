package dev.odradek.broker.replica;

import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.peer.PeerChannel;
import java.util.function.LongSupplier;

/// A fetcher's dedicated connection to a leader.
///
/// @param brokerEpoch this broker's epoch, which identifies it to the leader
/// @param deadlines records when the leader must respond
record LeaderLink(
        int leaderId,
        PeerChannel channel,
        LongSupplier brokerEpoch,
        FetcherMeters meters,
        PartnerDeadlines deadlines) {}
