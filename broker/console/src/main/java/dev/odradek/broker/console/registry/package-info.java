/// Finds the schemas of records in a registry with Confluent's REST API. Start with
/// `SchemaRegistry`.
///
/// Threads: HTTP requests run on the `schema-registry` pool, so that a console worker can stop
/// waiting for them. Schemas are parsed by the first console worker that needs them.
@NullMarked
package dev.odradek.broker.console.registry;

import org.jspecify.annotations.NullMarked;
