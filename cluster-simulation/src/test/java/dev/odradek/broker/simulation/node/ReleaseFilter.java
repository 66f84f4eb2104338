package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.sim.ViolationException;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.sim.release.ReleaseProfile.Range;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.ApiVersionsResponse.ApiVersion;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Makes a connection look like one between the releases of its two nodes. It offers only the API
/// versions that both releases have, and checks that the sender keeps to them.
final class ReleaseFilter implements FrameFilter {
    private final ReleaseProfile release;
    private final Kind role;
    private final ReleaseChecks checks;
    private final Map<Integer, RequestHeader> inFlight = new HashMap<>();

    /// @param release the release of the node that accepted the connection
    /// @param role the role of its listener
    ReleaseFilter(ReleaseProfile release, Kind role, ReleaseChecks checks) {
        this.release = release;
        this.role = role;
        this.checks = checks;
    }

    @Override
    public void onRequest(ByteBuf frame) {
        ByteBuf bytes = frame.duplicate();
        var reader = new MessageReader(bytes);
        RequestHeader header = RequestFrames.readHeader(bytes, reader);
        inFlight.put(header.correlationId(), header);
        // ApiVersions may have any version, because the sender does not know better yet.
        if (keyOf(header) != ApiKey.API_VERSIONS) {
            check(header);
        }
        if (keyOf(header) == ApiKey.ENVELOPE) {
            ByteBuf embedded =
                    Unpooled.wrappedBuffer(
                            Apis.ENVELOPE
                                    .readRequest(reader, header.requestApiVersion())
                                    .requestData());
            check(RequestFrames.readHeader(embedded, new MessageReader(embedded)));
        }
    }

    private void check(RequestHeader header) {
        if (!isSupported(header)) {
            checks.report(
                    new ViolationException(
                            ReleaseChecks.REQUESTS_WITHIN_VERSIONS,
                            "%s sent %s version %d to a node of %s",
                            header.clientId(),
                            keyOf(header),
                            header.requestApiVersion(),
                            release));
        }
    }

    @Override
    public ByteBuf onResponse(ByteBuf frame) {
        RequestHeader request = requireNonNull(inFlight.remove(frame.getInt(frame.readerIndex())));

        if (keyOf(request) == ApiKey.FETCH) {
            checks.onFetched(role, read(Apis.FETCH, request, frame));
        }
        if (keyOf(request) != ApiKey.API_VERSIONS) {
            return frame;
        }
        ApiVersionsResponse response = read(Apis.API_VERSIONS, request, frame);
        ReleaseProfile sender = checks.releaseOf(requireNonNull(request.clientId()));
        response.apiKeys(common(response.apiKeys(), sender));
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeInt(request.correlationId());
        if (isSupported(request)) {
            response.write(writer, request.requestApiVersion());
        } else {
            response.errorCode(ErrorCode.UNSUPPORTED_VERSION.code()).write(writer, (short) 0);
        }
        return writer.buffer();
    }

    private List<ApiVersion> common(List<ApiVersion> served, ReleaseProfile sender) {
        List<ApiVersion> common = new ArrayList<>();
        for (ApiVersion api : served) {
            String name = requireNonNull(ApiKey.of(api.apiKey())).name();
            Range own = release.ranges(role).get(name);
            Range senders = sender.ranges(role).get(name);
            if (own != null && senders != null) {
                common.add(api.maxVersion((short) Math.min(own.highest(), senders.highest())));
            }
        }
        return common;
    }

    private boolean isSupported(RequestHeader header) {
        return release.supports(role, keyOf(header).name(), header.requestApiVersion());
    }

    private static ApiKey keyOf(RequestHeader header) {
        return requireNonNull(ApiKey.of(header.requestApiKey()));
    }

    private static <R extends Message> R read(Api<?, R> api, RequestHeader request, ByteBuf frame) {
        var reader = new MessageReader(frame.duplicate());
        ResponseFrames.readHeader(reader, api, request.requestApiVersion());
        return api.readResponse(reader, request.requestApiVersion());
    }
}
