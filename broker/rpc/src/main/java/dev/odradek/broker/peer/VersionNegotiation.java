package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The ApiVersions exchange at the start of a connection. A peer that does not support the version
/// of our request responds with an error in version 0, and the request is repeated with a lower
/// version. The request names no cluster or node (KIP-1242), because the error that this enables
/// only makes a client bootstrap again; Kafka's nodes name none either. Source: KIP-35, KIP-511.
final class VersionNegotiation {
    private static final Api<ApiVersionsRequest, ApiVersionsResponse> API = Apis.API_VERSIONS;

    private final RequestWriter requests;
    private int correlationId;
    private short version = API.highestVersion();

    VersionNegotiation(RequestWriter requests) {
        this.requests = requests;
    }

    /// Encodes the ApiVersions request, to be sent initially and whenever [#onResponse] returns
    /// null.
    ByteBuf request() {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName(PeerChannels.SOFTWARE_NAME)
                        .clientSoftwareVersion(PeerChannels.SOFTWARE_VERSION);
        correlationId = requests.nextCorrelationId();
        return requests.write(API, version, correlationId, request);
    }

    /// @return the peer's versions, or null if the request must be repeated with a lower version
    /// @throws MalformedMessageException if the frame is not a valid response, or carries an error
    @Nullable NodeApiVersions onResponse(ByteBuf frame) {
        var reader = new MessageReader(frame);
        int receivedId = ResponseFrames.readHeader(reader, API, version).correlationId();
        if (receivedId != correlationId) {
            throw new MalformedMessageException(
                    0,
                    "response has correlation ID " + receivedId + " instead of " + correlationId);
        }
        short code = reader.remaining() < Short.BYTES ? 0 : frame.getShort(frame.readerIndex());
        if (code == ErrorCode.UNSUPPORTED_VERSION.code() && version > 0) {
            version = fallbackVersion(API.readResponse(reader, (short) 0));
            return null;
        }
        ApiVersionsResponse response = API.readResponse(reader, version);
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new MalformedMessageException(
                    0, "ApiVersions failed with " + ErrorCode.of(response.errorCode()));
        }
        return new NodeApiVersions(response);
    }

    /// Returns the highest version below the current one that the error response offers, or 0.
    private short fallbackVersion(ApiVersionsResponse errorResponse) {
        for (ApiVersionsResponse.ApiVersion api : errorResponse.apiKeys()) {
            if (api.apiKey() == ApiKey.API_VERSIONS.id()) {
                return (short) Math.clamp(api.maxVersion(), 0, version - 1);
            }
        }
        return 0;
    }
}
