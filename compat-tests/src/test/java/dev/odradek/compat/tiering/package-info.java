/// Tiered storage with real processes: an S3 server, plug-ins, and Apache Kafka as a peer.
@NullMarked
package dev.odradek.compat.tiering;

import org.jspecify.annotations.NullMarked;
