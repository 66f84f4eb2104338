/// Transactional applications that crash and are replaced.
@NullMarked
package dev.odradek.broker.simulation.workload.transaction;

import org.jspecify.annotations.NullMarked;
