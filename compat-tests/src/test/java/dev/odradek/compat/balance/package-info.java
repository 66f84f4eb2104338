/// Tests and measures the balancer in clusters of real processes, with stock clients.
@NullMarked
package dev.odradek.compat.balance;

import org.jspecify.annotations.NullMarked;
