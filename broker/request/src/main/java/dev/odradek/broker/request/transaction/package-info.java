/// Handlers for producer IDs, transactions and transaction markers.
@NullMarked
package dev.odradek.broker.request.transaction;

import org.jspecify.annotations.NullMarked;
