package dev.odradek.broker.dispatch;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// What is known of one client connection. Read from any thread; changed on its event loop.
public final class ConnectionState {
    /// Stands for the client's software until it names itself by ApiVersions. Source: KIP-511.
    public static final String UNKNOWN_SOFTWARE = "unknown";

    private final String id;
    private final String listener;
    private final ListenerRole role;
    private final InetAddress clientAddress;
    private final TaskQueue loop;
    private final boolean forwarded;
    private volatile Principal principal = Principal.ANONYMOUS;
    private volatile ClientSoftware software =
            new ClientSoftware(UNKNOWN_SOFTWARE, UNKNOWN_SOFTWARE);
    private volatile boolean loggedIn;
    private volatile boolean open = true;
    private volatile boolean awaitsLogin;
    private volatile @Nullable SSLSession tls;
    private volatile PrincipalBuilder.@Nullable Built built;

    // On the loop only.
    private final Set<Runnable> closeListeners = Collections.newSetFromMap(new IdentityHashMap<>());

    /// @param id names the connection in logs and fetch sessions; unique while the node runs
    /// @param listener name of the listener it came in through
    /// @param loop the event loop that owns the connection
    public ConnectionState(
            String id,
            String listener,
            ListenerRole role,
            InetAddress clientAddress,
            TaskQueue loop) {
        this(id, listener, role, clientAddress, loop, false);
    }

    private ConnectionState(
            String id,
            String listener,
            ListenerRole role,
            InetAddress clientAddress,
            TaskQueue loop,
            boolean forwarded) {
        this.id = id;
        this.listener = listener;
        this.role = role;
        this.clientAddress = clientAddress;
        this.loop = loop;
        this.forwarded = forwarded;
    }

    /// What a request knows of where it came from that another node passed on through this
    /// connection: the client is the one that node speaks for. It does not hear of the end.
    public ConnectionState onBehalfOf(Principal client, InetAddress address) {
        var state = new ConnectionState(id, listener, role, address, loop, true);
        state.principal = client;
        return state;
    }

    /// Whether another node speaks for the client.
    public boolean isForwarded() {
        return forwarded;
    }

    /// Names the connection; the form is Kafka's,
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

    /// The client's port, as [#id()] has it; 0 where that names none.
    public int clientPort() {
        int from = id.lastIndexOf(':') + 1;
        int to = id.indexOf('-', from);
        return from == 0 || to < 0 ? 0 : Integer.parseInt(id, from, to, 10);
    }

    public TaskQueue loop() {
        return loop;
    }

    public Principal principal() {
        return principal;
    }

    /// Sets who authenticated.
    public void principal(Principal authenticated) {
        principal = authenticated;
    }

    /// Sets who has logged in by SASL.
    public void loggedIn(Principal client) {
        loggedIn = true;
        principal = client;
    }

    /// Whether the client has logged in by SASL, at this node.
    public boolean hasLoggedIn() {
        return loggedIn;
    }

    /// Whether the client has to say who it is before [#principal()] means anything.
    public boolean awaitsLogin() {
        return awaitsLogin;
    }

    /// Notes whether it has.
    public void awaitsLogin(boolean awaited) {
        awaitsLogin = awaited;
    }

    /// The TLS that the client speaks; null where it speaks none.
    public @Nullable SSLSession tls() {
        return tls;
    }

    /// Notes that the client speaks TLS.
    public void tls(SSLSession session) {
        tls = session;
    }

    /// Whom a class of the user's has made of the client; null where there is none, and when it has
    /// not named the one who is here now.
    public PrincipalBuilder.@Nullable Built built() {
        PrincipalBuilder.Built last = built;
        return last != null && last.principal().equals(principal) ? last : null;
    }

    /// Notes it, before [#principal(Principal)] says that the client has come in; any thread.
    public void builtAs(PrincipalBuilder.Built named) {
        built = named;
    }

    public ClientSoftware software() {
        return software;
    }

    /// Sets what the client called itself.
    public void software(ClientSoftware named) {
        software = named;
    }

    /// Whether an answer could still reach the client. False once is false for ever.
    public boolean isOpen() {
        return open;
    }

    /// Has `listener` run when the connection ends, at once when it has; on its loop.
    public void whenClosed(Runnable listener) {
        if (open) {
            closeListeners.add(listener);
        } else {
            listener.run();
        }
    }

    /// Takes back [#whenClosed]; on the loop.
    public void forget(Runnable listener) {
        closeListeners.remove(listener);
    }

    /// Notes that the connection has ended; on its loop.
    public void closed() {
        open = false;
        List<Runnable> told = List.copyOf(closeListeners);
        closeListeners.clear();
        told.forEach(Runnable::run);
    }

    @Override
    public String toString() {
        return id;
    }
}
