package dev.odradek.broker.forward;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.NodeApiVersions;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;

/// One attempt to forward a client's request to a controller.
///
/// The client chose its request version from those that this broker supports, but the controller
/// may run an older release. If the controller does not support that version, the request is
/// forwarded at the controller's highest version. If it lacks the API, nothing is sent.
@OwnedBy("the channel's event loop")
final class ForwardedRequest<Q extends Message, R extends Message>
        implements PeerChannel.RequestBuilder<EnvelopeRequest> {
    private static final short FEATURE_RESULTS_UNTIL = 1;

    private final Api<Q, R> api;
    private final RequestContext origin;
    private final Q request;
    private short version;

    ForwardedRequest(Api<Q, R> api, RequestContext origin, Q request) {
        this.api = api;
        this.origin = origin;
        this.request = request;
        this.version = origin.apiVersion();
    }

    @Override
    public EnvelopeRequest build(short envelopeVersion, NodeApiVersions controller) {
        version = controller.highest(api, origin.apiVersion());
        return build(envelopeVersion);
    }

    @Override
    public EnvelopeRequest build(short envelopeVersion) {
        return CommittedOffsetTag.request(Envelope.wrap(api, version, origin, request));
    }

    /// Decodes the controller's response.
    ///
    /// @throws MalformedMessageException if it is not a response to this request
    R response(byte[] bytes) {
        R response = Envelope.unwrap(api, version, origin, bytes);
        if (response instanceof UpdateFeaturesResponse features
                && origin.apiVersion() > FEATURE_RESULTS_UNTIL) {
            promoteError(features);
        }
        return response;
    }

    /// Copies the first per-feature error to the top level. The client's response version has no
    /// per-feature results, so the failure would otherwise look like a success.
    private static void promoteError(UpdateFeaturesResponse response) {
        for (var result : response.results()) {
            if (response.errorCode() == ErrorCode.NONE.code()
                    && result.errorCode() != ErrorCode.NONE.code()) {
                response.errorCode(result.errorCode()).errorMessage(result.errorMessage());
            }
        }
    }
}
