package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/// Records the timeouts of the sockets of HTTPS connections. It wraps the JVM's default socket
/// factory until it is closed.
final class TimeoutRecorder extends SSLSocketFactory implements AutoCloseable {
    final List<Integer> connectTimeoutsMs = new ArrayList<>();
    final List<Integer> readTimeoutsMs = new ArrayList<>();

    private final SSLSocketFactory original = HttpsURLConnection.getDefaultSSLSocketFactory();

    TimeoutRecorder() {
        HttpsURLConnection.setDefaultSSLSocketFactory(this);
    }

    /// Returns a plain socket, on which the JDK layers TLS after it has connected.
    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public void connect(SocketAddress address, int timeoutMs) throws IOException {
                connectTimeoutsMs.add(timeoutMs);
                super.connect(address, timeoutMs);
            }
        };
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
            throws IOException {
        readTimeoutsMs.add(plain.getSoTimeout());
        return original.createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return original.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return original.getSupportedCipherSuites();
    }

    @Override
    public void close() {
        HttpsURLConnection.setDefaultSSLSocketFactory(original);
    }
}
