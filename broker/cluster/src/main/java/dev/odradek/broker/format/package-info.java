/// Reads keys and values that were written with a schema. Start with `SchemaCompilers`. The module
/// `broker/schema` implements Avro and Protobuf.
@NullMarked
package dev.odradek.broker.format;

import org.jspecify.annotations.NullMarked;
