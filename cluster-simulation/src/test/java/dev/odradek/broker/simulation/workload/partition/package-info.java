/// Checks the append times of partitions, and the fetches that wait for their records.
@NullMarked
package dev.odradek.broker.simulation.workload.partition;

import org.jspecify.annotations.NullMarked;
