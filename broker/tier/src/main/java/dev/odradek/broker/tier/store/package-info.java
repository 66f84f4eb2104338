/// The two services that tiered storage is built on: a store for segments, and a catalog of their
/// metadata. Each has a built-in implementation and an adapter for Kafka's plug-in interface.
@NullMarked
package dev.odradek.broker.tier.store;

import org.jspecify.annotations.NullMarked;
