package dev.odradek.balance.report;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.wire.codec.Uuid;
import java.util.SortedMap;

/// One measurement of a whole broker.
///
/// @param directories see [BrokerLoad#directories()]
public record LoadSample(SortedMap<Uuid, DirectoryLoad> directories, ReplicaTable replicas) {}
