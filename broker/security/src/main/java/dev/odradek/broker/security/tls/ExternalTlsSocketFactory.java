package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SslSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Creates TLS sockets for connections to a server outside the cluster, such as an OAuth provider.
/// Only the `ssl.*` options given for that server apply, not the node's own.
public final class ExternalTlsSocketFactory extends SSLSocketFactory {
    private final SSLSocketFactory sockets;
    private final List<String> protocols;
    private final List<String> cipherSuites;

    private ExternalTlsSocketFactory(
            SSLSocketFactory sockets, List<String> protocols, List<String> cipherSuites) {
        this.sockets = sockets;
        this.protocols = protocols;
        this.cipherSuites = cipherSuites;
    }

    /// @param listener the listener whose configuration contains the options, for error messages
    /// @param options the options, keyed by the names of the `ssl.*` settings
    /// @throws InvalidSettingException if an option is invalid, or a store cannot be read
    public static SSLSocketFactory of(
            BrokerConfig node,
            String listener,
            Map<String, String> options,
            Disk disk,
            long nowMs) {
        Map<String, String> values = new HashMap<>(node.fileValues());
        values.keySet().removeIf(name -> name.startsWith("ssl.") || name.contains(".ssl."));
        values.putAll(options);
        var settings = new TlsSettings(BrokerConfig.ofTool(values), listener);
        TlsCredentials credentials =
                TlsCredentials.read(
                        settings, new TlsCredentials.Use(false, true, false), disk, nowMs);
        String protocol = settings.get(SslSettings.SSL_PROTOCOL);
        Provider provider = settings.provider();
        KeyManagerFactory keys = credentials.keys();
        try {
            SSLContext context =
                    provider == null
                            ? SSLContext.getInstance(protocol)
                            : SSLContext.getInstance(protocol, provider);
            context.init(
                    keys == null ? null : keys.getKeyManagers(),
                    credentials.trusted().getTrustManagers(),
                    settings.random());
            return new ExternalTlsSocketFactory(
                    context.getSocketFactory(), settings.protocols(), settings.cipherSuites());
        } catch (GeneralSecurityException e) {
            throw settings.invalid(SslSettings.SSL_PROTOCOL, String.valueOf(e.getMessage()));
        }
    }

    private Socket restrict(Socket socket) {
        var tls = (SSLSocket) socket;
        if (!protocols.isEmpty()) {
            tls.setEnabledProtocols(protocols.toArray(String[]::new));
        }
        if (!cipherSuites.isEmpty()) {
            tls.setEnabledCipherSuites(cipherSuites.toArray(String[]::new));
        }
        return tls;
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return sockets.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return sockets.getSupportedCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return restrict(sockets.createSocket());
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
            throws IOException {
        return restrict(sockets.createSocket(plain, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return restrict(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        return restrict(sockets.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return restrict(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        return restrict(sockets.createSocket(host, port, local, localPort));
    }
}
