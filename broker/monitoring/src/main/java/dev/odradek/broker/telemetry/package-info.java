/// Client metrics pushed to brokers (KIP-714): the subscriptions that apply to each client, the
/// limits on push size and frequency, and the latest values.
///
/// Files: none.
///
/// Threads: any. Requests arrive on the event loops of their connections, subscription changes on
/// the metadata queue, and payloads are decoded on dedicated threads.
@NullMarked
package dev.odradek.broker.telemetry;

import org.jspecify.annotations.NullMarked;
