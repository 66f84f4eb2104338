/// Changes quotas under greedy clients, and checks the rates that they get.
@NullMarked
package dev.odradek.broker.simulation.workload.quota;

import org.jspecify.annotations.NullMarked;
