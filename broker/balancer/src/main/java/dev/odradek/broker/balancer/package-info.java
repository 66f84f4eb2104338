/// Shows the state of the balancer: as JSON reports, which any node can request from the active
/// controller, and as metrics. On a broker, starts the directory moves that the balancer orders.
@NullMarked
package dev.odradek.broker.balancer;

import org.jspecify.annotations.NullMarked;
