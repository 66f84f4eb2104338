package dev.odradek.broker.dispatch;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.dispatch.heap.RequestWeight;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Parses a request's header, finds its handler, and starts it. Called on all event loops;
/// effectively immutable once its handlers are installed.
public final class RequestDispatcher {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(RequestDispatcher.class));
    private static final short UNSUPPORTED_VERSION_BODY = 0;

    /// The header with the fields that all later ones begin with. The rest of an unknown version's
    /// header may have any layout.
    private static final short COMMON_HEADER_VERSION = 1;

    private static final int KEY_AND_VERSION_BYTES = 2 * Short.BYTES;

    private final NodeHeap heap;
    private volatile Map<ListenerRole, List<@Nullable Route<?, ?>>> routes = Map.of();
    private volatile Map<String, Authenticator.Factory> authenticators = Map.of();
    private volatile RequestQuotas quotas = RequestQuotas.NONE;
    private volatile @Nullable LegacyAdapters legacy;

    /// Creates a dispatcher whose handlers are supplied later by [#install], because ports are
    /// bound before the handlers exist.
    public RequestDispatcher() {
        this(NodeHeap.forThisJvm());
    }

    public RequestDispatcher(NodeHeap heap) {
        this.heap = heap;
    }

    /// @param handlers at most one for each API key and listener role
    /// @throws IllegalArgumentException if two handlers have the same API key and role
    public RequestDispatcher(List<? extends RequestHandler<?, ?>> handlers) {
        this();
        install(handlers);
    }

    /// Installs the handlers. Must be called before the first connection is served.
    ///
    /// @param handlers at most one for each API key and listener role
    /// @throws IllegalArgumentException if two handlers have the same API key and role
    public void install(List<? extends RequestHandler<?, ?>> handlers) {
        install(handlers, RequestQuotas.NONE);
    }

    /// Like [#install(List)], and also enforces client quotas.
    public void install(List<? extends RequestHandler<?, ?>> handlers, RequestQuotas quotas) {
        install(handlers, quotas, null, null);
    }

    /// As [#install(List, RequestQuotas)].
    ///
    /// @param largeResponses null to build all responses on the event loops
    /// @param legacy null to reject the legacy versions
    public void install(
            List<? extends RequestHandler<?, ?>> handlers,
            RequestQuotas quotas,
            @Nullable LargeResponses largeResponses,
            @Nullable LegacyAdapters legacy) {
        var routesByRole =
                new EnumMap<ListenerRole, List<@Nullable Route<?, ?>>>(ListenerRole.class);
        for (ListenerRole role : ListenerRole.values()) {
            routesByRole.put(role, new ArrayList<>());
        }
        for (RequestHandler<?, ?> handler : handlers) {
            var route = new Route<>(handler, quotas, largeResponses, legacy);
            for (ListenerRole role : handler.listeners()) {
                addRoute(routesByRole.getOrDefault(role, List.of()), route, role);
            }
        }
        routes = routesByRole;
        this.quotas = quotas;
        this.legacy = legacy;
    }

    /// The budgets for the requests and responses of this dispatcher.
    public NodeHeap heap() {
        return heap;
    }

    /// The installed quotas, for requests that this node sends to other nodes on a user's behalf.
    public RequestQuotas quotas() {
        return quotas;
    }

    /// Installs the authenticators. Must be called before the first connection is served.
    ///
    /// @param byListener keyed by listener name; other listeners require no authentication
    public void installAuthenticators(Map<String, Authenticator.Factory> byListener) {
        authenticators = Map.copyOf(byListener);
    }

    /// Sets the authenticator of a listener that is added at run time, before it accepts
    /// connections. Called by one thread at a time. The entry outlives its listener, so that a
    /// connection that was accepted just before the removal still has to authenticate.
    ///
    /// @param factory null if the listener requires no authentication
    public void installAuthenticator(String listener, Authenticator.@Nullable Factory factory) {
        var changed = new HashMap<>(authenticators);
        changed.compute(listener, (_, _) -> factory);
        installAuthenticators(changed);
    }

    /// Returns the authenticator factory of a listener, or null if it requires no authentication.
    public Authenticator.@Nullable Factory authenticators(String listener) {
        return authenticators.get(listener);
    }

    /// Starts handling the request in `frame`. Never throws because of the frame's content.
    ///
    /// @param frame header and body as its readable bytes; owned by `slot`
    /// @param receivedNanos when the frame was fully received
    public void dispatch(
            ConnectionState connection, ByteBuf frame, long receivedNanos, ResponseSlot slot) {
        if (frame.readableBytes() < KEY_AND_VERSION_BYTES) {
            slot.close(
                    CloseReason.FRAME_SIZE,
                    "a request of " + frame.readableBytes() + " bytes is too short for a header");
            return;
        }
        int sizeBytes = frame.readableBytes();
        short key = frame.getShort(frame.readerIndex());
        short version = frame.getShort(frame.readerIndex() + Short.BYTES);
        Route<?, ?> route = find(connection.role(), key);
        if (route == null) {
            slot.close(
                    CloseReason.UNSUPPORTED_API,
                    "API key " + key + " is not supported on this listener");
            return;
        }
        boolean served = route.versions().contains(version);
        if (!served && route.key() != ApiKey.API_VERSIONS) {
            slot.close(
                    CloseReason.UNSUPPORTED_API,
                    route.key()
                            + " version "
                            + version
                            + " is not in the supported range "
                            + route.versions()
                            + oldClientHint(route.handler().api(), version, connection, frame));
            return;
        }
        // Forwarded requests and those of the console have no pipeline, which would have done this.
        connection.limitHeap(heap);
        int frameStart = frame.readerIndex();
        try {
            RequestWeight weight = weigh(connection, slot);
            var reader = new MessageReader(frame, weight);
            var header =
                    RequestHeader.read(
                            reader,
                            served ? route.requestHeaderVersion(version) : COMMON_HEADER_VERSION);
            if (!served) {
                slot.releaseFrame();
                slot.respond(unsupportedApiVersions(header.correlationId(), route.versions()));
                return;
            }
            String clientId = header.clientId();
            var context =
                    new RequestContext(
                            version,
                            header.correlationId(),
                            clientId == null ? "" : clientId,
                            receivedNanos,
                            connection);
            route.start(reader, weight, context, sizeBytes, slot);
        } catch (RequestWeight.NoRoomException e) {
            long bytesMax = connection.heap().requestBytesMax();
            if (e.wantedBytes() <= bytesMax) {
                frame.readerIndex(frameStart);
                slot.awaitHeap(e.wantedBytes());
            } else {
                slot.close(
                        CloseReason.MEMORY,
                        "a %s request of %d bytes would take over %d bytes, an eighth of the heap. Send fewer items at a time, or raise -Xmx"
                                .formatted(route.key(), sizeBytes, bytesMax));
            }
        } catch (MalformedMessageException e) {
            slot.close(
                    CloseReason.MALFORMED,
                    route.key() + " version " + version + ": " + e.getMessage());
        } catch (OutOfMemoryError e) {
            slot.close(CloseReason.MEMORY, route.key() + ": " + e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("reading " + route.key() + " v" + version, " from " + connection, bug);
            slot.close(CloseReason.BUG, "a " + route.key() + " request could not be handled");
        }
    }

    /// Returns null for a node's own requests and those to a controller. They grow with the cluster
    /// and cannot be split, so rejecting one would stop the cluster.
    private static @Nullable RequestWeight weigh(ConnectionState connection, ResponseSlot slot) {
        return connection.isInternal() || !isFromClient(connection)
                ? null
                : new RequestWeight(slot.requestCharge(), connection.heap().requestBytesMax());
    }

    private static boolean isFromClient(ConnectionState connection) {
        return connection.role() == ListenerRole.BROKER || connection.isForwarded();
    }

    /// Names the setting and the client if only that setting rejects the version.
    private String oldClientHint(
            Api<?, ?> api, short version, ConnectionState connection, ByteBuf frame) {
        if (legacy != null
                || !isFromClient(connection)
                || version < api.lowestLegacyVersion()
                || version >= api.lowestVersion()) {
            return "";
        }
        String cause = ", because odradek.legacy.requests is false. ";
        try {
            var header =
                    RequestHeader.read(new MessageReader(frame), api.requestHeaderVersion(version));
            var client =
                    OldClient.of(Objects.requireNonNullElse(header.clientId(), ""), connection);
            return cause + "Set it to true, or upgrade client " + client;
        } catch (MalformedMessageException e) {
            return cause + "The request header is malformed: " + e.getMessage();
        }
    }

    /// Whether the installed handlers serve legacy request versions.
    public boolean servesLegacyVersions() {
        return legacy != null;
    }

    /// Returns the clients that were served legacy versions. Must not be called on an event loop.
    public OldClientReport oldClients() {
        LegacyAdapters installed = legacy;
        return installed == null ? OldClientReport.EMPTY : installed.oldClients();
    }

    /// Returns the handler of an API on listeners with the given role, or null if there is none.
    public @Nullable RequestHandler<?, ?> handler(ListenerRole role, ApiKey key) {
        Route<?, ?> route = find(role, key.id());
        return route == null ? null : route.handler();
    }

    /// Returns the request count of each API for metrics, in no particular order.
    public List<RequestCount> counts() {
        var counts = new ArrayList<RequestCount>();
        routes.forEach((role, byKey) -> {
            for (Route<?, ?> route : byKey) {
                if (route != null) {
                    counts.add(
                            new RequestCount(
                                    role, route.key(), route.requests(), route.failures()));
                }
            }
        });
        return counts;
    }

    /// The number of requests for an API received on listeners with a role. A handler that serves
    /// both roles counts for both.
    ///
    /// @param failures the number of requests whose handler threw
    public record RequestCount(ListenerRole role, ApiKey key, long requests, long failures) {}

    private @Nullable Route<?, ?> find(ListenerRole role, short key) {
        List<@Nullable Route<?, ?>> byKey = routesOf(role);
        return key >= 0 && key < byKey.size() ? byKey.get(key) : null;
    }

    @SuppressWarnings("NullAway") // The lookup has a default, so it never returns null.
    private List<@Nullable Route<?, ?>> routesOf(ListenerRole role) {
        return routes.getOrDefault(role, List.of());
    }

    private static void addRoute(
            List<@Nullable Route<?, ?>> byKey, Route<?, ?> route, ListenerRole role) {
        int key = route.key().id();
        if (byKey.size() <= key) {
            byKey.addAll(Collections.nCopies(key + 1 - byKey.size(), null));
        }
        if (byKey.get(key) != null) {
            throw new IllegalArgumentException(
                    "Duplicate handler for " + route.key() + " on " + role + " listeners");
        }
        byKey.set(key, route);
    }

    /// Builds the response to an ApiVersions request of an unsupported version. Clients send the
    /// highest version they know, so the response uses version 0, which every client can parse.
    /// Source: KIP-511.
    private static OutgoingResponse unsupportedApiVersions(
            int correlationId, ServedVersions served) {
        var response = new ApiVersionsResponse().errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
        response.apiKeys()
                .add(
                        new ApiVersionsResponse.ApiVersion()
                                .apiKey(ApiKey.API_VERSIONS.id())
                                .minVersion(served.lowest())
                                .maxVersion(served.highest()));
        short headerVersion = Apis.API_VERSIONS.responseHeaderVersion(UNSUPPORTED_VERSION_BODY);
        return new OutgoingResponse(
                correlationId, headerVersion, UNSUPPORTED_VERSION_BODY, response);
    }
}
