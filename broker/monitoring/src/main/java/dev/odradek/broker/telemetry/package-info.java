/// Client metrics pushed to brokers (KIP-714): the subscriptions that apply to each client, the
/// limits on push size and frequency, and the latest values.
///
/// This package accesses no files.
///
/// Thread-safe. Requests arrive on the event loops of their connections, and subscription changes
/// arrive on the metadata queue. Payloads are decoded on dedicated threads.
@NullMarked
package dev.odradek.broker.telemetry;

import org.jspecify.annotations.NullMarked;
