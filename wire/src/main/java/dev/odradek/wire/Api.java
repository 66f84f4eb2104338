package dev.odradek.wire;

import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import java.util.Set;

/// One API of the protocol: its key, its versions, the readers for its request and response, and
/// its error response. The constants are in the generated class `Apis`.
///
/// @param <Q> the request type
/// @param <R> the response type
public final class Api<Q extends Message, R extends Message> {

    /// The type of node that serves an API.
    public enum Listener {
        /// Brokers.
        BROKER,
        /// Controllers.
        CONTROLLER
    }

    /// @param lowestLegacy the lowest version of Kafka 3.9
    /// @param lowest the lowest version of the current Kafka release
    /// @param highest the highest implemented version
    public record Versions(int lowestLegacy, int lowest, int highest) {}

    /// Reads a message in a given version.
    ///
    /// @param <M> the message type
    @FunctionalInterface
    public interface MessageFactory<M extends Message> {

        /// @throws dev.odradek.wire.codec.MalformedMessageException if the message is malformed
        /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the version is not
        ///   supported
        M read(MessageReader reader, short version);
    }

    /// Creates error responses.
    ///
    /// @param <Q> the request type
    /// @param <R> the response type
    @FunctionalInterface
    public interface ErrorReplyFactory<Q extends Message, R extends Message> {

        /// See [Api#errorReply].
        R reply(Q request, short version, ErrorCode error);
    }

    private final ApiKey key;
    private final Versions versions;
    private final short[] requestHeaders;
    private final short[] responseHeaders;
    private final Set<Listener> listeners;
    private final MessageFactory<Q> requests;
    private final MessageFactory<R> responses;
    private final ErrorReplyFactory<Q, R> errorReplies;

    /// Called only by the generated class `Apis`.
    ///
    /// @param requestHeaders the request header versions, indexed by API version; the last one also
    ///   applies to all higher API versions
    /// @param responseHeaders the response header versions, in the same form
    public Api(
            ApiKey key,
            Versions versions,
            short[] requestHeaders,
            short[] responseHeaders,
            Set<Listener> listeners,
            MessageFactory<Q> requests,
            MessageFactory<R> responses,
            ErrorReplyFactory<Q, R> errorReplies) {
        this.key = key;
        this.versions = versions;
        this.requestHeaders = requestHeaders;
        this.responseHeaders = responseHeaders;
        this.listeners = listeners;
        this.requests = requests;
        this.responses = responses;
        this.errorReplies = errorReplies;
    }

    /// The key that identifies the API on the wire.
    public ApiKey key() {
        return key;
    }

    /// The lowest version that can be read and written. The versions below [#lowestVersion] are the
    /// legacy versions, which Kafka 4 removed (KIP-896). Only old clients send them.
    public short lowestLegacyVersion() {
        return (short) versions.lowestLegacy();
    }

    /// The lowest version of the current Kafka release.
    public short lowestVersion() {
        return (short) versions.lowest();
    }

    /// The highest version that a node advertises, accepts and sends, as stated in the generator's
    /// `implemented-versions.txt`. The message classes follow Kafka's schemas and may have higher
    /// versions.
    public short highestVersion() {
        return (short) versions.highest();
    }

    /// Whether `version` is implemented and is not a legacy version.
    public boolean supports(int version) {
        return version >= versions.lowest() && version <= versions.highest();
    }

    /// The node types that serve the API in Kafka.
    public Set<Listener> listeners() {
        return listeners;
    }

    /// Returns the request header version for `version`. It is defined for every version, because
    /// the header must be read before an unsupported version can be rejected.
    public short requestHeaderVersion(int version) {
        return requestHeaders[Math.clamp(version, 0, requestHeaders.length - 1)];
    }

    /// Returns the response header version for `version`. For ApiVersions it is always 0, so that
    /// clients of any release can read it. Source: KIP-511.
    public short responseHeaderVersion(int version) {
        return responseHeaders[Math.clamp(version, 0, responseHeaders.length - 1)];
    }

    /// Reads the body of a request, leaving any trailing bytes in the reader.
    ///
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the request is malformed
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if the version is not supported
    public Q readRequest(MessageReader reader, short version) {
        return requests.read(reader, version);
    }

    /// Reads the body of a response, leaving any trailing bytes in the reader. Throws the same
    /// exceptions as [#readRequest].
    public R readResponse(MessageReader reader, short version) {
        return responses.read(reader, version);
    }

    /// Builds a response that reports one error for the whole request: every `errorCode` is set,
    /// and each list whose elements have an error code gets one element per requested item.
    ///
    /// @param version the version of the request and response; fields that this version lacks are
    ///   omitted
    public R errorReply(Q request, short version, ErrorCode error) {
        return errorReplies.reply(request, version, error);
    }

    @Override
    public String toString() {
        return key.toString();
    }
}
