/// The sizes, record counts and traffic of the whole cluster, gathered from all brokers on demand.
/// Start with `ClusterUsage`. Nothing here checks permissions; the operations of the API do.
@NullMarked
package dev.odradek.broker.console.usage;

import org.jspecify.annotations.NullMarked;
