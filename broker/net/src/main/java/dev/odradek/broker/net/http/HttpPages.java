package dev.odradek.broker.net.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// What a node answers over HTTP.
public interface HttpPages {
    /// How a request arrived.
    ///
    /// @param peer the other end of the connection, which may be a proxy
    /// @param tls null for plain HTTP
    /// @param isHttp10 whether the request is HTTP/1.0, which proxies send but browsers do not
    record Transport(InetSocketAddress peer, @Nullable SSLSession tls, boolean isHttp10) {}

    /// A GET, or a POST with a body; a HEAD looks like the GET.
    ///
    /// @param path decoded
    /// @param query values by name, decoded
    /// @param headers by name in lower case; repeated ones are joined by commas, as RFC 9110 has
    ///   it. Some are secret
    /// @param body of a POST; empty before it is read, and without one. Not to be written to
    @SuppressWarnings("ArrayRecordComponent") // a carrier, never compared
    record Request(
            boolean isPost,
            String path,
            Map<String, List<String>> query,
            Map<String, String> headers,
            Transport transport,
            byte[] body) {

        /// Address of the other end of the connection.
        public InetAddress peer() {
            return transport.peer().getAddress();
        }

        /// @param name in lower case
        /// @return null without one
        public @Nullable String header(String name) {
            return headers.get(name);
        }

        Request with(byte[] content) {
            return new Request(isPost, path, query, headers, transport, content);
        }

        /// Without the secrets.
        @Override
        public String toString() {
            return (isPost ? "POST " : "") + path + " from " + peer();
        }
    }

    /// Takes one answer, from any thread.
    interface Reply {
        /// A line of text.
        void text(int status, String line);

        /// Asks for a user and a password.
        void askLogin(String line);

        /// Writes a long text while the client takes it: this waits for the client, and so must not
        /// run on an event loop. When the body breaks off, so does the answer.
        void stream(String contentType, Body body);

        /// Sends something that is there as a whole. Nobody keeps it, unless a header says so.
        ///
        /// @param headers by name; `Content-Type` among them where there is content
        /// @param content not to be changed any more
        void send(int status, Map<String, String> headers, byte[] content);
    }

    /// Writes itself.
    @FunctionalInterface
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    /// In place of a size: there is nothing to POST to.
    int NO_POST = -1;

    /// How long the body of a POST may be, whose head has come; asked on the event loop. By default
    /// nothing can be posted.
    ///
    /// @return [#NO_POST] to refuse it
    default int bodyBytesMax(Request head) {
        return NO_POST;
    }

    /// Called on the event loop when a client fails the TLS handshake.
    ///
    /// @param reason for the log
    default void handshakeFailed(InetSocketAddress peer, String reason) {}

    /// Called on the event loop of the connection, which must not wait; the next request of the
    /// connection comes after the reply.
    void answer(Request request, Reply reply);
}
