package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.heap.ConnectionHeap;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The state of one client connection. Readable from any thread; modified on the connection's event
/// loop.
public final class ConnectionState {
    /// The software name and version of a client that has not reported them in ApiVersions. Source:
    /// KIP-511.
    public static final String UNKNOWN_SOFTWARE = "unknown";

    private final String id;
    private final String listener;
    private final ListenerRole role;
    private final InetAddress clientAddress;
    private final TaskQueue loop;
    private final @Nullable ConnectionState forwarder;
    private final boolean internal;
    private volatile Principal principal = Principal.ANONYMOUS;
    private volatile ClientSoftware software =
            new ClientSoftware(UNKNOWN_SOFTWARE, UNKNOWN_SOFTWARE);
    private volatile boolean saslAuthenticated;
    private volatile boolean open = true;
    private volatile boolean console;
    private volatile boolean awaitsAuthentication;
    private volatile @Nullable SSLSession tls;
    private volatile PrincipalBuilder.@Nullable CustomPrincipal customPrincipal;
    private volatile ConnectionHeap heap = ConnectionHeap.UNLIMITED;
    private volatile @Nullable Consumer<String> socketCloser;

    // Accessed only on the event loop.
    private final Set<Runnable> closeListeners = new LinkedHashSet<>();
    private final Map<Class<?>, Object> attachments = new HashMap<>();
    private int readAheadRequests;
    private boolean isFollower;

    /// @param id identifies the connection in logs and fetch sessions; unique while the node runs
    /// @param listener name of the listener that accepted the connection
    /// @param loop the event loop that owns the connection
    public ConnectionState(
            String id,
            String listener,
            ListenerRole role,
            InetAddress clientAddress,
            TaskQueue loop) {
        this(id, listener, role, clientAddress, loop, null, false);
    }

    private ConnectionState(
            String id,
            String listener,
            ListenerRole role,
            InetAddress clientAddress,
            TaskQueue loop,
            @Nullable ConnectionState forwarder,
            boolean internal) {
        this.id = id;
        this.listener = listener;
        this.role = role;
        this.clientAddress = clientAddress;
        this.loop = loop;
        this.forwarder = forwarder;
        this.internal = internal;
    }

    /// Returns the state for requests that a broker passes to its own handlers, on its own behalf.
    /// They are not counted, and not subject to authorization or quotas.
    public static ConnectionState internal(String id, String listener, TaskQueue loop) {
        return new ConnectionState(
                id,
                listener,
                ListenerRole.BROKER,
                InetAddress.getLoopbackAddress(),
                loop,
                null,
                true);
    }

    /// Whether [#internal] created this state.
    public boolean isInternal() {
        return internal;
    }

    /// Returns the state for a request that another node forwarded over this connection, with the
    /// principal and address of the original client. The returned state is not notified when the
    /// connection closes.
    public ConnectionState onBehalfOf(Principal client, InetAddress address) {
        var state = new ConnectionState(id, listener, role, address, loop, this, false);
        state.principal = client;
        return state;
    }

    /// Whether another node forwarded the request on behalf of the client.
    public boolean isForwarded() {
        return forwarder != null;
    }

    /// The connection of the node that forwarded the request, or null if the client sent it itself.
    public @Nullable ConnectionState forwarder() {
        return forwarder;
    }

    /// Whether this is a user of this node's console. Unlike a client ID, no client can claim that.
    public boolean isConsole() {
        return console;
    }

    /// Must be called before the user's first request.
    public void markAsConsole() {
        console = true;
    }

    /// The connection ID, in Kafka's format:
    /// `localHost:localPort-remoteHost:remotePort-loop-number`.
    public String id() {
        return id;
    }

    public String listener() {
        return listener;
    }

    public ListenerRole role() {
        return role;
    }

    public InetAddress clientAddress() {
        return clientAddress;
    }

    /// The client's port, parsed from [#id()]; 0 if the ID contains no port.
    public int clientPort() {
        int from = id.lastIndexOf(':') + 1;
        int to = id.indexOf('-', from);
        return from == 0 || to < 0 ? 0 : Integer.parseInt(id, from, to, 10);
    }

    /// The number at the end of [#id()], which grows with each connection that a listener accepts.
    public long number() {
        return Long.parseLong(id, id.lastIndexOf('-') + 1, id.length(), 10);
    }

    public TaskQueue loop() {
        return loop;
    }

    /// Runs `task` on the connection's event loop, immediately if already on it. If the loop has
    /// shut down, runs the task on the calling thread, because the loop no longer accesses the
    /// connection.
    public void onLoop(Runnable task) {
        if (loop.isOwner()) {
            task.run();
        } else if (!loop.tryExecute(task)) {
            synchronized (this) {
                task.run();
            }
        }
    }

    public Principal principal() {
        return principal;
    }

    /// Sets the authenticated principal.
    public void principal(Principal authenticated) {
        principal = authenticated;
    }

    /// Sets the principal that authenticated with SASL.
    public void saslAuthenticated(Principal client) {
        saslAuthenticated = true;
        principal = client;
    }

    /// Whether the client has authenticated to this node with SASL.
    public boolean isSaslAuthenticated() {
        return saslAuthenticated;
    }

    /// Whether the client still has to authenticate. [#principal()] is meaningless until it has.
    public boolean awaitsAuthentication() {
        return awaitsAuthentication;
    }

    /// Sets whether the client still has to authenticate.
    public void awaitsAuthentication(boolean awaited) {
        awaitsAuthentication = awaited;
    }

    /// The connection's share of the heap; unlimited until [#limitHeap] is called.
    public ConnectionHeap heap() {
        return heap;
    }

    /// Subjects the connection to a node's budgets, unless it is internal or already has them.
    public void limitHeap(NodeHeap node) {
        if (!internal && heap.equals(ConnectionHeap.UNLIMITED)) {
            heap = new ConnectionHeap(node, this::heapUser);
        }
    }

    /// Clients without a principal are told apart by their address.
    private String heapUser() {
        Principal user = principal;
        return user.equals(Principal.ANONYMOUS) ? clientAddress.getHostAddress() : user.toString();
    }

    /// The TLS session, or null if the connection does not use TLS.
    public @Nullable SSLSession tls() {
        return tls;
    }

    /// Sets the TLS session.
    public void tls(SSLSession session) {
        tls = session;
    }

    /// The result of the custom principal builder, or null if there is no builder or its last
    /// result is not for the current principal.
    public PrincipalBuilder.@Nullable CustomPrincipal customPrincipal() {
        PrincipalBuilder.CustomPrincipal last = customPrincipal;
        return last != null && last.principal().equals(principal) ? last : null;
    }

    /// Stores the result of the custom principal builder. Called on any thread, before
    /// [#principal(Principal)] completes authentication.
    public void setCustomPrincipal(PrincipalBuilder.CustomPrincipal value) {
        customPrincipal = value;
    }

    public ClientSoftware software() {
        return software;
    }

    /// Sets the software name and version that the client reported.
    public void software(ClientSoftware value) {
        software = value;
    }

    /// Returns the attachment of the given type, or null if there is none. Called on the event
    /// loop.
    public <T> @Nullable T attachment(Class<T> type) {
        return type.cast(attachments.get(type));
    }

    /// Returns a handler's state on this connection, which the first call creates. The attachment
    /// is kept when the connection closes, because requests that were already received are still
    /// processed. Called on the event loop.
    public <T> T attach(Class<T> type, Supplier<T> factory) {
        return attach(type, factory, (_, supplier) -> supplier.get());
    }

    /// Passes `context` to the factory, so that the caller allocates no lambda.
    public <T, C> T attach(Class<T> type, C context, BiFunction<ConnectionState, C, T> factory) {
        T value = attachment(type);
        if (value == null) {
            value = factory.apply(this, context);
            attachments.put(type, value);
        }
        return value;
    }

    /// Whether a response can still reach the client. Once false, it stays false.
    public boolean isOpen() {
        return open;
    }

    /// Sets the action of [#disconnect], which receives the reason on the event loop.
    public void setSocketCloser(Consumer<String> closer) {
        socketCloser = closer;
    }

    /// Closes the socket. Unlike [Responder#closeConnection], this waits for no earlier response
    /// and starts no later request. Requests in progress must still be completed, and their
    /// responses are discarded. May be called on any thread.
    ///
    /// @param reason a short description for the log
    /// @return false if there is no socket, as for forwarded requests and those of the console
    public boolean disconnect(String reason) {
        Consumer<String> closer = socketCloser;
        if (closer != null) {
            onLoop(() -> closer.accept(reason));
        }
        return closer != null;
    }

    /// Runs `listener` when the connection closes, or immediately if it is already closed. Called
    /// on the event loop.
    public void whenClosed(Runnable listener) {
        if (open) {
            closeListeners.add(listener);
        } else {
            listener.run();
        }
    }

    /// Removes a listener registered with [#whenClosed]. Called on the event loop.
    public void removeCloseListener(Runnable listener) {
        closeListeners.remove(listener);
    }

    /// Marks the connection as closed and notifies the close listeners. Called on the event loop.
    public void closed() {
        open = false;
        List<Runnable> listeners = List.copyOf(closeListeners);
        closeListeners.clear();
        listeners.forEach(Runnable::run);
    }

    @Override
    public String toString() {
        return id;
    }

    /// Whether a replica fetch of this connection has been authorized.
    public boolean isFollower() {
        return isFollower;
    }

    /// Must be called on the event loop.
    public void markAsFollower() {
        isFollower = true;
    }

    /// The number of requests that may start while the socket has no room for earlier responses.
    public int readAheadRequests() {
        return readAheadRequests;
    }

    /// Must be called on the event loop.
    public void readAheadRequests(int requests) {
        readAheadRequests = requests;
    }
}
