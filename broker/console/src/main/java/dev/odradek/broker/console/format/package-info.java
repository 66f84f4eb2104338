/// The types through which the console uses a binary format. The module `broker/schema` implements
/// them for Avro and Protobuf.
@NullMarked
package dev.odradek.broker.console.format;

import org.jspecify.annotations.NullMarked;
