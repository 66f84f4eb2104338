package dev.odradek.compat.abuse;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/// The first bytes that a client sends in a TLS handshake or a SASL authentication.
public final class Openings {
    private static final short SASL_HANDSHAKE = 17;
    private static final short SASL_AUTHENTICATE = 36;
    private static final short VERSION = 1;
    private static final int HEADER_BYTES = 14;

    private Openings() {}

    /// Returns a valid TLS ClientHello, to which the server responds.
    public static byte[] clientHello() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, null, null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(true);
            var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (GeneralSecurityException | SSLException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns a SaslHandshake request followed by a SaslAuthenticate request with the first token.
    public static byte[] login(String mechanism, String token) {
        byte[] chosen = mechanism.getBytes(StandardCharsets.UTF_8);
        byte[] first = token.getBytes(StandardCharsets.UTF_8);
        var bytes = ByteBuffer.allocate(2 * HEADER_BYTES + chosen.length + first.length + 6);
        putHeader(bytes, SASL_HANDSHAKE, Short.BYTES + chosen.length);
        bytes.putShort((short) chosen.length).put(chosen);
        putHeader(bytes, SASL_AUTHENTICATE, Integer.BYTES + first.length);
        bytes.putInt(first.length).put(first);
        return bytes.array();
    }

    private static void putHeader(ByteBuffer to, short key, int bodyBytes) {
        to.putInt(HEADER_BYTES - Integer.BYTES + bodyBytes)
                .putShort(key)
                .putShort(VERSION)
                .putInt(1) // correlation ID
                .putShort((short) -1); // null client ID
    }
}
