package dev.odradek.broker.net.tls;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters that a TLS client offers, as IANA code points in the client's order. They are
/// used only to select an engine, which then parses and validates the ClientHello itself.
///
/// Source: RFC 8446 sections 4.1.2, 4.2 and 5.1.
///
/// @param signatureSchemes the schemes accepted for handshake signatures
/// @param certificateSignatureSchemes the schemes accepted for signatures in certificates
record ClientHello(
        List<Integer> versions,
        List<Integer> cipherSuites,
        List<Integer> groups,
        List<Integer> signatureSchemes,
        List<Integer> certificateSignatureSchemes) {

    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_BYTES_MAX = 16 * 1024;
    private static final int RANDOM_BYTES = 32;
    private static final int HANDSHAKE_RECORD = 22;
    private static final int CLIENT_HELLO = 1;

    private static final int SUPPORTED_GROUPS = 10;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int SIGNATURE_ALGORITHMS_CERT = 50;

    /// Whether `input` is the beginning of a handshake record whose remainder has not arrived yet.
    static boolean isIncomplete(ByteBuf input) {
        int start = input.readerIndex();
        if (input.isReadable() && input.getByte(start) != HANDSHAKE_RECORD) {
            return false;
        }
        if (input.readableBytes() < RECORD_HEADER_BYTES) {
            return true;
        }
        int length = input.getUnsignedShort(start + 3);
        return length <= RECORD_BYTES_MAX && input.readableBytes() < RECORD_HEADER_BYTES + length;
    }

    /// Parses the first record of `input` without consuming it.
    ///
    /// @return null unless that record holds a whole ClientHello with extensions
    static @Nullable ClientHello parse(ByteBuf input) {
        try {
            ByteBuf header = input.slice();
            if (header.readByte() != HANDSHAKE_RECORD) {
                return null;
            }
            ByteBuf record = vector16(header.skipBytes(Short.BYTES));
            return record.readByte() == CLIENT_HELLO
                    ? parseBody(record.readSlice(record.readUnsignedMedium()))
                    : null;
        } catch (IndexOutOfBoundsException _) {
            return null; // Fragmented or malformed: the engine reassembles or rejects it.
        }
    }

    private static ClientHello parseBody(ByteBuf body) {
        List<Integer> versions = List.of(body.readUnsignedShort());
        vector8(body.skipBytes(RANDOM_BYTES)); // Skip the session ID.
        List<Integer> suites = codePoints(vector16(body));
        vector8(body); // Skip the compression methods.
        List<Integer> groups = List.of();
        List<Integer> schemes = List.of();
        List<Integer> certificateSchemes = null;
        for (ByteBuf extensions = vector16(body); extensions.isReadable(); ) {
            int type = extensions.readUnsignedShort();
            ByteBuf data = vector16(extensions);
            switch (type) {
                case SUPPORTED_VERSIONS -> versions = codePoints(vector8(data));
                case SUPPORTED_GROUPS -> groups = codePoints(vector16(data));
                case SIGNATURE_ALGORITHMS -> schemes = codePoints(vector16(data));
                case SIGNATURE_ALGORITHMS_CERT -> certificateSchemes = codePoints(vector16(data));
                default -> {}
            }
        }
        return new ClientHello(
                versions,
                suites,
                groups,
                schemes,
                certificateSchemes == null ? schemes : certificateSchemes);
    }

    private static ByteBuf vector8(ByteBuf input) {
        return input.readSlice(input.readUnsignedByte());
    }

    private static ByteBuf vector16(ByteBuf input) {
        return input.readSlice(input.readUnsignedShort());
    }

    private static List<Integer> codePoints(ByteBuf vector) {
        List<Integer> values = new ArrayList<>(vector.readableBytes() / Short.BYTES);
        while (vector.isReadable()) {
            values.add(vector.readUnsignedShort());
        }
        return values;
    }
}
