package dev.odradek.broker.balancer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.balancer.BalancerReport.UnavailableException;
import dev.odradek.wire.codec.MessageReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/// Compresses a report with zlib, because the text of a large plan exceeds the size of a tagged
/// field that a node accepts.
final class ReportCompression {
    private static final int TEXT_BYTES_MAX = 16 << 20;

    private ReportCompression() {}

    static byte[] compress(String report) throws UnavailableException {
        byte[] text = report.getBytes(UTF_8);
        try (InputStream in = new DeflaterInputStream(new ByteArrayInputStream(text))) {
            byte[] field = in.readAllBytes();
            if (text.length > TEXT_BYTES_MAX
                    || field.length > MessageReader.UNKNOWN_TAG_BYTES_MAX) {
                throw new UnavailableException(
                        "The report is too large to send. Drain fewer brokers at a time, or exclude"
                                + " some topics with odradek.balancer.exclude");
            }
            return field;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String decompress(byte[] field) throws UnavailableException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(field))) {
            byte[] text = in.readNBytes(TEXT_BYTES_MAX);
            if (in.read() >= 0) {
                throw new IOException("more than " + TEXT_BYTES_MAX + " bytes");
            }
            return new String(text, UTF_8);
        } catch (IOException e) {
            throw new UnavailableException(
                    "The active controller sent a malformed report: " + e.getMessage());
        }
    }
}
