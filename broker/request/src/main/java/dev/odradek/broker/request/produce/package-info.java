/// The Produce API: validates a request, verifies its transaction, appends to each partition and
/// responds once the required replicas have the records.
@NullMarked
package dev.odradek.broker.request.produce;

import org.jspecify.annotations.NullMarked;
