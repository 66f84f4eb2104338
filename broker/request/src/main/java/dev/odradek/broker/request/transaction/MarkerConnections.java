package dev.odradek.broker.request.transaction;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.ChannelNames;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Recognizes the markers that a coordinator has given up on. A coordinator has one connection to
/// each broker, and resends its markers after it has replaced that connection. If the first copy
/// arrives late, it would end the producer's next transaction, which has the same epoch unless the
/// client implements KIP-890.
@OwnedBy("its monitor")
final class MarkerConnections {
    private static final int COORDINATORS_MAX = 10_000;

    // The number of the newest connection by client ID, the least recently used first.
    private final SequencedMap<String, Long> newest = new LinkedHashMap<>();

    /// Notes a request, and returns whether its sender has already used a newer connection.
    synchronized boolean isSuperseded(RequestContext context) {
        if (!ChannelNames.isMarkerSender(context.clientId())) {
            return false;
        }
        long number = context.connection().number();
        if (number < newest.getOrDefault(context.clientId(), number)) {
            return true;
        }
        newest.putLast(context.clientId(), number);
        if (newest.size() > COORDINATORS_MAX) {
            newest.pollFirstEntry();
        }
        return false;
    }
}
