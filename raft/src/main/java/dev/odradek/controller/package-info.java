/// The KRaft controller. [Controller] follows the metadata log and, while it is active, serves
/// requests: it decides each one against the newest [image][dev.odradek.metadata.ClusterImage],
/// appends the resulting records, applies them at once, and responds when the quorum has committed
/// them. [ControllerApis] maps each API to the class that decides it.
///
/// ```
///   controller                         request loop, API table, periodic tasks
///     topic -> partition, config       one package per subject; each class is a function
///     broker   security                from image and request to records and response
///       decision                       input and output of those functions
///         spi                          settings, policies and the quorum, supplied by the node
/// ```
///
/// A package uses only those below it and those that its arrow names.
///
/// The records are those that Apache Kafka 4.3.1 writes at the finalized `metadata.version`, so
/// either implementation can take over the other's log.
///
/// Threads: [Controller] and its parts belong to its queue; its request methods may be called from
/// any thread.
@NullMarked
package dev.odradek.controller;

import org.jspecify.annotations.NullMarked;
