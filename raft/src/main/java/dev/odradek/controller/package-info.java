/// The KRaft controller. [Controller] follows the metadata log and, while it is active, serves
/// requests. It evaluates each request against the newest
/// [image][dev.odradek.metadata.ClusterImage], appends the resulting records, applies them at once,
/// and responds when the quorum has committed them. [ControllerApis] maps each API to the class
/// that handles it.
///
/// ```
///   controller                         request loop, API table, periodic tasks
///     topic -> partition, config       one package per subject; each class is a function
///     broker   security                from image and request to records and response
///       decision                       input and output of those functions
///         spi                          settings, policies and the quorum, supplied by the node
/// ```
///
/// A package depends only on the packages below it and on those that its arrow points to. The
/// [Balancer] is implemented in the module `broker/balancer`.
///
/// The records are those that Apache Kafka 4.3.1 writes at the finalized `metadata.version`, so
/// either implementation can take over the other's log.
///
/// The state of [Controller] and its parts is used only on the controller's task queue. The methods
/// that submit requests may be called from any thread.
@NullMarked
package dev.odradek.controller;

import org.jspecify.annotations.NullMarked;
