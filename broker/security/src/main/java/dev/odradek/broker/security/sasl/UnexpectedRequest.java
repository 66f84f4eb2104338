package dev.odradek.broker.security.sasl;

import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A request that arrived where SaslAuthenticate was expected. It is never dispatched. Source:
/// Kafka 4.3.1 SaslServerAuthenticator.
///
/// @param response the ILLEGAL_SASL_STATE response; null if the request expects no response, or is
///   too large to parse
record UnexpectedRequest(ApiKey key, @Nullable OutgoingResponse response) {
    private static final ErrorCode ERROR = ErrorCode.ILLEGAL_SASL_STATE;

    /// The client is not authenticated, and no heap budget covers the parsed request and its
    /// response, which can take a hundred times the size of the frame.
    private static final int PARSED_BYTES_MAX = 1_024;

    /// @throws MalformedMessageException if the frame is not a request of a known API and version
    static UnexpectedRequest read(ByteBuf frame) {
        ApiKey key = ApiKey.of(AuthenticationRequest.key(frame));
        if (key == null) {
            throw new MalformedMessageException(
                    0, "unknown API key " + AuthenticationRequest.key(frame));
        }
        if (frame.readableBytes() > PARSED_BYTES_MAX) {
            return new UnexpectedRequest(key, null);
        }
        boolean isUnknownApiVersions =
                key == ApiKey.API_VERSIONS
                        && !Apis.API_VERSIONS.supports(AuthenticationRequest.version(frame));
        return new UnexpectedRequest(
                key,
                isUnknownApiVersions ? versionZeroResponse(frame) : response(Apis.of(key), frame));
    }

    private static <Q extends Message, R extends Message> @Nullable OutgoingResponse response(
            Api<Q, R> api, ByteBuf frame) {
        AuthenticationRequest<Q, R> request = AuthenticationRequest.read(api, frame);
        if ((Message) request.message() instanceof ProduceRequest produce && produce.acks() == 0) {
            return null;
        }
        return request.toResponse(api.errorReply(request.message(), request.version(), ERROR));
    }

    /// Every client can read version 0 of the ApiVersions response. Source: KIP-511.
    private static OutgoingResponse versionZeroResponse(ByteBuf frame) {
        var api = Apis.API_VERSIONS;
        short headerVersion = api.requestHeaderVersion(AuthenticationRequest.version(frame));
        var header = RequestHeader.read(new MessageReader(frame), headerVersion);
        return new OutgoingResponse(
                header.correlationId(),
                api.responseHeaderVersion(0),
                (short) 0,
                new ApiVersionsResponse().errorCode(ERROR.code()));
    }
}
