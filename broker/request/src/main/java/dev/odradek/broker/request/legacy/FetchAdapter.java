package dev.odradek.broker.request.legacy;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/// Serves Fetch versions 0 to 3, whose clients know only the message formats 0 and 1.
///
/// @param allowsConversion whether the configuration of a topic allows down-conversion
/// @param scarceLoans the permit that a fetch needs to keep batches from tiered storage while it is
///   queued for a worker, if other readers need their memory
record FetchAdapter(
        RequestHandler<FetchRequest, FetchResponse> delegate,
        PartitionLookup lookup,
        Predicate<String> allowsConversion,
        Conversions conversions,
        ColdReads coldReads,
        Clock clock,
        Semaphore scarceLoans)
        implements Adapter<FetchRequest, FetchResponse> {
    FetchAdapter(
            RequestHandler<FetchRequest, FetchResponse> delegate,
            PartitionLookup lookup,
            Predicate<String> allowsConversion,
            Conversions conversions,
            ColdReads coldReads,
            Clock clock) {
        this(delegate, lookup, allowsConversion, conversions, coldReads, clock, new Semaphore(1));
    }

    @Override
    public void handle(
            RequestContext context, FetchRequest request, Responder<FetchResponse> responder) {
        new LegacyFetch(this, context, request, responder).start();
    }
}
