package dev.odradek.balance;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/// The controller's observations of brokers that are not part of the metadata image.
///
/// @param fencedSinceMs the monotonic time since which this node has seen each broker fenced
/// @param slow the brokers that must not receive replicas or leaderships, although they are active
/// @param paced the brokers that pace reassignments and follow directory moves, that is, those that
///   run this release of Odradek
/// @param awaited the brokers whose current figures are expected shortly. They receive no replicas
///   until then, because their disks may be full
/// @param starting the brokers that have only just become active. After a disk replacement, they
///   may still be recreating their replicas
/// @param missingListeners the listeners that a broker lacks, although clients use them on others
public record BrokerConditions(
        SortedMap<Integer, Long> fencedSinceMs,
        SortedSet<Integer> slow,
        SortedSet<Integer> paced,
        SortedSet<Integer> awaited,
        SortedSet<Integer> starting,
        SortedMap<Integer, List<String>> missingListeners) {}
