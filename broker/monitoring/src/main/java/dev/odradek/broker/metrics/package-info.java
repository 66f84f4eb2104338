/// Exports a node's metrics under the names of Apache Kafka's MBeans, and Odradek's own under
/// `odradek.`. `NodeMBeans` and `MetricMBeanServer` serve them over JMX, and the subpackage `text`
/// writes them in the Prometheus text format. Each gauge is defined in the package that it
/// measures, and is computed only when it is read.
///
/// Any thread may read a metric, because its value comes from volatile or lock-guarded state.
@NullMarked
package dev.odradek.broker.metrics;

import org.jspecify.annotations.NullMarked;
