package dev.odradek.broker.simulation.workload.mirror;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimAcceptor;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.RequestHeader;
import dev.odradek.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;

/// A broker of the [SourceCluster] on the simulated network. It serves the requests that only read.
public final class SourceBroker implements SimAcceptor {
    public static final NamedInvariant SOURCE_UNTOUCHED = NamedInvariant.of("SourceUntouched");

    private static final long POLL_MS = 50;
    private static final Map<ApiKey, Integer> KAFKA_2_1 =
            Map.ofEntries(
                    Map.entry(ApiKey.API_VERSIONS, 2),
                    Map.entry(ApiKey.METADATA, 7),
                    Map.entry(ApiKey.FETCH, 10),
                    Map.entry(ApiKey.LIST_OFFSETS, 4),
                    Map.entry(ApiKey.OFFSET_FOR_LEADER_EPOCH, 2),
                    Map.entry(ApiKey.DESCRIBE_CONFIGS, 2),
                    Map.entry(ApiKey.LIST_GROUPS, 2),
                    Map.entry(ApiKey.DESCRIBE_GROUPS, 2),
                    Map.entry(ApiKey.FIND_COORDINATOR, 2),
                    Map.entry(ApiKey.OFFSET_FETCH, 5),
                    Map.entry(ApiKey.PRODUCE, 7),
                    Map.entry(ApiKey.OFFSET_COMMIT, 6),
                    Map.entry(ApiKey.DELETE_RECORDS, 1),
                    Map.entry(ApiKey.CREATE_TOPICS, 3));

    final SimMachine machine;
    final PeerAddress address;
    private final TaskQueue loop;
    private final SourceCluster source;
    private final SourceResponses responses;
    private final SourceFetches fetches;

    /// @param brokers a live view of all brokers, to which the caller adds this one
    SourceBroker(SimCluster target, SourceCluster source, List<SourceBroker> brokers) {
        ClusterClient host = target.newClient();
        this.machine = host.machine();
        this.address = new PeerAddress(machine.host().name(), ClusterPlan.BROKER_PORT);
        this.loop = host.loop();
        this.source = source;
        this.responses = new SourceResponses(source, brokers.size(), id -> brokers.get(id).address);
        this.fetches = new SourceFetches(target, source, responses, brokers.size());
        machine.host().listen(machine.process(), address.port(), this);
    }

    @Override
    public TaskQueue loop() {
        return loop;
    }

    @Override
    public PeerEvents accept(PeerConnection connection) {
        return new Connection(connection);
    }

    private short highestVersion(Api<?, ?> api) {
        return source.isOld
                ? KAFKA_2_1.getOrDefault(api.key(), -1).shortValue()
                : api.highestVersion();
    }

    private ApiVersionsResponse apiVersions() {
        return new ApiVersionsResponse()
                .apiKeys(
                        Apis.all().stream()
                                .filter(api -> highestVersion(api) >= 0)
                                .map(api ->
                                        new ApiVersionsResponse.ApiVersion()
                                                .apiKey(api.key().id())
                                                .maxVersion(highestVersion(api)))
                                .toList());
    }

    private Message respond(Message request, short version) {
        return switch (request) {
            case ApiVersionsRequest _ -> apiVersions();
            case MetadataRequest each
                    when each.topics() == null || !each.allowAutoTopicCreation() ->
                    responses.metadata(each);
            case ListOffsetsRequest each -> responses.listOffsets(each);
            case OffsetForLeaderEpochRequest each -> responses.epochEnds(each);
            case DescribeConfigsRequest each -> responses.configs(each);
            case ListGroupsRequest _ -> responses.groups();

            case DescribeGroupsRequest _ -> responses.emptyGroup();
            case OffsetFetchRequest each -> responses.offsets(each);
            default ->
                    throw new ViolationException(
                            SOURCE_UNTOUCHED,
                            "the source received version %d of %s",
                            version,
                            request);
        };
    }

    /// A follower's fetch would move the high watermark.
    private static boolean isFromConsumer(FetchRequest request) {
        return request.replicaId() < 0 && request.replicaState().replicaId() < 0;
    }

    /// Serves one request at a time, as Kafka does.
    private final class Connection implements PeerEvents {
        private final PeerConnection connection;
        private final ArrayDeque<ByteBuf> frames = new ArrayDeque<>();

        Connection(PeerConnection connection) {
            this.connection = connection;
        }

        @Override
        public void onOpen() {}

        @Override
        public void onFrame(ByteBuf frame) {
            frames.add(frame);
            if (frames.size() == 1) {
                serveNext();
            }
        }

        @Override
        public void onClosed(DisconnectCause cause) {
            frames.clear();
        }

        private void serveNext() {
            if (!frames.isEmpty()) {
                loop.schedule(source.nextDelayMs(), this::serve);
            }
        }

        private void serve() {
            if (frames.isEmpty()) {
                return;
            }
            ByteBuf frame = frames.element();
            var reader = new MessageReader(frame);
            RequestHeader header = RequestFrames.readHeader(frame, reader);
            Api<?, ?> api = Apis.of(requireNonNull(ApiKey.of(header.requestApiKey())));
            short version = header.requestApiVersion();
            Message request = api.readRequest(reader, version);
            if (version > highestVersion(api) && request instanceof ApiVersionsRequest) {
                var error =
                        new ApiVersionsResponse().errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
                send(header, api, (short) 0, error);
            } else if (request instanceof FetchRequest fetch && isFromConsumer(fetch)) {
                await(header, fetches.begin(fetch, version), fetch.maxWaitMs());
            } else {
                send(header, api, version, respond(request, version));
            }
        }

        private void await(RequestHeader header, SourceFetches.Fetch fetch, long remainingMs) {
            if (frames.isEmpty()) {
                return;
            }
            if (fetch.poll(remainingMs <= 0) instanceof FetchResponse response) {
                send(header, Apis.FETCH, header.requestApiVersion(), response);
            } else {
                loop.schedule(POLL_MS, () -> await(header, fetch, remainingMs - POLL_MS));
            }
        }

        private void send(RequestHeader header, Api<?, ?> api, short version, Message response) {
            var writer = new MessageWriter(Unpooled.buffer());
            new ResponseHeader()
                    .correlationId(header.correlationId())
                    .write(writer, api.responseHeaderVersion(version));
            response.write(writer, version);
            frames.remove();
            connection.send(writer.buffer());
            serveNext();
        }
    }
}
