package dev.odradek.balance.report;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.wire.codec.Uuid;
import java.util.SortedMap;

/// One measurement of a whole broker.
///
/// @param metadataOffset the offset that the measuring broker had applied when it began
/// @param directories see [BrokerLoad#directories()]
public record LoadSample(
        long metadataOffset, SortedMap<Uuid, DirectoryLoad> directories, ReplicaTable replicas) {}
