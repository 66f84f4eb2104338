package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Uuid;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// The header fields and connection of a request, as passed to its handler.
///
/// @param apiVersion version of the request, within the handler's range
/// @param correlationId chosen by the client
/// @param clientId the client ID; empty if the client sent none. Untrusted text: log it through
///   `LogText.quoted`
/// @param receivedNanos [dev.odradek.base.time.Clock#nanoTime] when the request was fully received
/// @param connection the connection on which the request arrived
/// @param authorizedImage the metadata against which the request was authorized; null without an
///   authorizer
/// @param fetchAdmission applies the client's quota to a Fetch or ShareFetch request
public record RequestContext(
        short apiVersion,
        int correlationId,
        String clientId,
        long receivedNanos,
        ConnectionState connection,
        @Nullable ClusterImage authorizedImage,
        FetchAdmission fetchAdmission) {

    /// The context of a request that has not been authorized.
    public RequestContext(
            short apiVersion,
            int correlationId,
            String clientId,
            long receivedNanos,
            ConnectionState connection) {
        this(
                apiVersion,
                correlationId,
                clientId,
                receivedNanos,
                connection,
                null,
                FetchAdmission.UNLIMITED);
    }

    /// The context of the same request after it was authorized against `image`.
    public RequestContext authorizedAgainst(ClusterImage image) {
        return new RequestContext(
                apiVersion,
                correlationId,
                clientId,
                receivedNanos,
                connection,
                image,
                fetchAdmission);
    }

    /// The context of the same request after it was translated to another version.
    public RequestContext inVersion(short version) {
        return new RequestContext(
                version,
                correlationId,
                clientId,
                receivedNanos,
                connection,
                authorizedImage,
                fetchAdmission);
    }

    /// The context of the same request under a fetch quota.
    public RequestContext admittedBy(FetchAdmission admission) {
        return admission.equals(fetchAdmission)
                ? this
                : new RequestContext(
                        apiVersion,
                        correlationId,
                        clientId,
                        receivedNanos,
                        connection,
                        authorizedImage,
                        admission);
    }

    /// Returns the metadata image in which a handler must look up topics: the image that the
    /// request was authorized against, or `newest` if there is none. Authorization depends on which
    /// topics existed, so its result does not hold for a newer image.
    public ClusterImage imageOr(ClusterImage newest) {
        return authorizedImage == null ? newest : authorizedImage;
    }

    /// Whether a handler may look this topic ID up in the newest image. ACLs refer to names, so an
    /// ID that was unknown during authorization was not authorized and must stay unknown.
    public boolean mayResolve(Uuid topicId) {
        return authorizedImage == null || authorizedImage.topics().topic(topicId) != null;
    }

    /// The principal that sent the request.
    public Principal principal() {
        return connection.principal();
    }

    /// The address the request came from.
    public InetAddress clientAddress() {
        return connection.clientAddress();
    }

    /// The name of the listener that received the request.
    public String listener() {
        return connection.listener();
    }

    /// The role of the listener that received the request.
    public ListenerRole role() {
        return connection.role();
    }

    /// The event loop that owns the connection.
    public TaskQueue loop() {
        return connection.loop();
    }
}
