package dev.odradek.broker.security.sasl.kerberos;

import static dev.odradek.broker.security.tls.TestAuthority.der;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.IntStream;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;

/// Creates the Kerberos tickets of [#CLIENT] without a KDC. A client cannot decrypt its tickets, so
/// it accepts any ciphertext.
final class TestTickets {
    static final String REALM = "HOME";
    static final String CLIENT = "node";

    private static final int CACHE_VERSION = 0x0504;
    private static final int AES_128 = 17;
    private static final int KEY_BYTES = 16;

    private TestTickets() {}

    /// Returns a ticket cache with one ticket-granting ticket, in MIT's file format.
    static byte[] cache(Instant start, Instant end) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeShort(CACHE_VERSION);
        out.writeShort(0); // No header fields.
        writePrincipal(out, CLIENT); // The owner of the cache.
        writePrincipal(out, CLIENT);
        writePrincipal(out, "krbtgt", REALM);
        out.writeShort(AES_128);
        writeData(out, new byte[KEY_BYTES]);
        // The times of authentication, start, end and last renewal.
        for (Instant time : List.of(start, start, end, end)) {
            out.writeInt((int) time.getEpochSecond());
        }
        out.writeBoolean(false); // Not user-to-user.
        out.writeInt(0); // No flags.
        out.writeInt(0); // No addresses.
        out.writeInt(0); // No authorization data.
        writeData(out, encode("krbtgt", REALM));
        writeData(out, new byte[0]); // No second ticket.
        return bytes.toByteArray();
    }

    static KerberosTicket forService(String service, String host, Instant start, Instant end) {
        return new KerberosTicket(
                encode(service, host),
                new KerberosPrincipal(CLIENT + "@" + REALM),
                new KerberosPrincipal(service + "/" + host + "@" + REALM),
                new byte[KEY_BYTES],
                AES_128,
                null,
                Date.from(start),
                Date.from(start),
                Date.from(end),
                null,
                null);
    }

    private static void writePrincipal(DataOutputStream out, String... components)
            throws IOException {
        out.writeInt(KerberosPrincipal.KRB_NT_PRINCIPAL);
        out.writeInt(components.length);
        writeData(out, REALM.getBytes(UTF_8));
        for (String component : components) {
            writeData(out, component.getBytes(UTF_8));
        }
    }

    private static void writeData(DataOutputStream out, byte[] data) throws IOException {
        out.writeInt(data.length);
        out.write(data);
    }

    /// Returns the ASN.1 type `Ticket` of Kerberos 5.
    private static byte[] encode(String service, String instance) {
        byte[] server =
                fields(
                        integer(KerberosPrincipal.KRB_NT_SRV_INST),
                        der(0x30, string(service), string(instance)));
        byte[] encrypted = fields(integer(AES_128), integer(1), der(0x04, new byte[KEY_BYTES]));
        return der(0x61, fields(integer(5), string(REALM), server, encrypted));
    }

    /// Returns a sequence whose fields are tagged with their index.
    private static byte[] fields(byte[]... values) {
        return der(
                0x30,
                IntStream.range(0, values.length)
                        .mapToObj(i -> der(0xa0 + i, values[i]))
                        .toArray(byte[][]::new));
    }

    private static byte[] integer(int value) {
        return der(0x02, new byte[] {(byte) value});
    }

    private static byte[] string(String text) {
        return der(0x1b, text.getBytes(UTF_8));
    }
}
