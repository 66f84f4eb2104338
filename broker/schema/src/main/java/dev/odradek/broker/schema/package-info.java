/// Converts Avro and Protobuf records to JSON for the console. This module and its libraries have
/// their own class loader, and are loaded for the first schema that needs them.
///
/// The libraries parse schemas and primitive values. The traversal of records is implemented here,
/// because the libraries' readers allocate whatever a record announces, and Avro's load the classes
/// that a schema names.
@NullMarked
package dev.odradek.broker.schema;

import org.jspecify.annotations.NullMarked;
