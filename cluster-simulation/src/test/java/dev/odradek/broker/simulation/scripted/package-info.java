/// Tests that lead a small cluster into one chosen situation, instead of running random workloads.
@NullMarked
package dev.odradek.broker.simulation.scripted;

import org.jspecify.annotations.NullMarked;
