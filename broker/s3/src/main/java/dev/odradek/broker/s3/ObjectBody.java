package dev.odradek.broker.s3;

import dev.odradek.broker.tier.bucket.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// The body of a GetObject response. It fails with an `IOException` if it is cut short.
final class ObjectBody extends BulkInputStream {
    private static final Pattern CONTENT_RANGE =
            Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/.*");
    private static final long UNKNOWN = -1;

    private final ResponseInputStream<GetObjectResponse> body;
    private final long sizeBytes;
    private long readBytes;
    private boolean hasEnded;

    private ObjectBody(ResponseInputStream<GetObjectResponse> body, long sizeBytes) {
        this.body = body;
        this.sizeBytes = sizeBytes;
    }

    static InputStream whole(ResponseInputStream<GetObjectResponse> body) {
        return new ObjectBody(
                body, Objects.requireNonNullElse(body.response().contentLength(), UNKNOWN));
    }

    /// @throws SdkClientException if the response is for another range, whose bytes would otherwise
    ///   be taken for the requested ones
    static InputStream range(
            ResponseInputStream<GetObjectResponse> body, long position, long sizeBytes) {
        Matcher range = CONTENT_RANGE.matcher(Objects.toString(body.response().contentRange(), ""));
        Long lengthBytes = body.response().contentLength();
        if (range.matches()) {
            long rangeBytes = Long.parseLong(range.group(2)) - position + 1;
            if (Long.parseLong(range.group(1)) == position
                    && rangeBytes > 0
                    && rangeBytes <= sizeBytes) {
                return new ObjectBody(body, rangeBytes);
            }
        } else if (position == 0 && lengthBytes != null && lengthBytes <= sizeBytes) {
            // A server may respond to a range that covers the object as if there were no range.
            return whole(body);
        }
        body.abort();
        throw SdkClientException.create("the response does not have the requested range");
    }

    @Override
    protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
        int count;
        try {
            count = body.read(target, at, lengthBytes);
        } catch (SdkException e) {
            throw new IOException(e.getMessage(), e);
        }
        hasEnded = count < 0;
        readBytes += Math.max(0, count);
        if (sizeBytes != UNKNOWN && (hasEnded ? readBytes < sizeBytes : readBytes > sizeBytes)) {
            throw new IOException(
                    "the response has " + readBytes + " instead of " + sizeBytes + " bytes");
        }
        return count;
    }

    /// Keeps the connection for reuse only if that requires no further reading.
    @Override
    public void close() throws IOException {
        if (hasEnded || readBytes == sizeBytes) {
            body.close();
        } else {
            body.abort();
        }
    }
}
