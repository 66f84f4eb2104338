package dev.odradek.broker.request.legacy;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.DownConversion;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the adapter of each API, and owns what the adapters share.
@OwnedBy("the monitor of its LegacyPart")
final class LegacyApiAdapters {
    private final NodeContext node;
    private final @Nullable PartitionLookup lookup;
    private final List<Conversions> conversions = new ArrayList<>();

    LegacyApiAdapters(NodeContext node, @Nullable PartitionLookup lookup) {
        this.node = node;
        this.lookup = lookup;
    }

    @SuppressWarnings("unchecked") // Each adapter serves the API of the handler that it wraps.
    <Q extends Message, R extends Message> RequestHandler<Q, R> of(RequestHandler<Q, R> current) {
        RequestHandler<?, ?> adapter =
                switch (current.api().key()) {
                    case LIST_OFFSETS ->
                            new ListOffsetsAdapter(
                                    as(Apis.LIST_OFFSETS, current),
                                    requireNonNull(lookup),
                                    node.clock());
                    case OFFSET_COMMIT, OFFSET_FETCH -> new ZooKeeperOffsetsAdapter<>(current);
                    case PRODUCE ->
                            ProduceAdapter.around(
                                    as(Apis.PRODUCE, current),
                                    Objects.requireNonNull(lookup),
                                    newConversions("up-conversion"),
                                    node.clock());
                    case FETCH -> fetch(as(Apis.FETCH, current));
                    default -> new PlainAdapter<>(current);
                };
        return (RequestHandler<Q, R>) adapter;
    }

    @SuppressWarnings("unchecked") // The API determines the types.
    private static <Q extends Message, R extends Message> RequestHandler<Q, R> as(
            Api<Q, R> api, RequestHandler<?, ?> handler) {
        Invariant.check(handler.api().equals(api), "the handler serves another API");
        return (RequestHandler<Q, R>) handler;
    }

    private FetchAdapter fetch(RequestHandler<FetchRequest, FetchResponse> current) {
        return new FetchAdapter(
                current,
                Objects.requireNonNull(lookup),
                topic ->
                        DownConversion.isEnabled(
                                node.live().current(), node.image().configs().ofTopic(topic)),
                newConversions("fetch-conversion"),
                node.coldReads(),
                node.clock());
    }

    private Conversions newConversions(String name) {
        conversions.add(new Conversions(node.tasks(), name, Runtime.getRuntime().maxMemory()));
        return conversions.getLast();
    }

    void close() {
        conversions.forEach(Conversions::close);
    }
}
