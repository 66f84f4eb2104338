package dev.odradek.broker.console.records;

import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The key, value and headers of a record.
///
/// @param omittedHeaders the number of headers after those in `headers`
record RecordContent(
        @Nullable RecordData key,
        @Nullable RecordData value,
        List<Header> headers,
        int omittedHeaders) {
    /// The size of a header's JSON syntax and objects, which matters if there are many.
    static final int HEADER_OVERHEAD_BYTES = 64;

    /// @param isKeyMalformed whether the stored key is not valid UTF-8, so that `key` differs from
    ///   it
    record Header(String key, boolean isKeyMalformed, @Nullable RecordData value) {}

    /// The approximate size of the content in memory and in a response.
    long weightBytes() {
        long bytes = RecordData.weightBytes(key) + RecordData.weightBytes(value);
        for (Header header : headers) {
            bytes +=
                    HEADER_OVERHEAD_BYTES
                            + header.key().length()
                            + RecordData.weightBytes(header.value());
        }
        return bytes;
    }

    boolean isTruncated() {
        return omittedHeaders > 0
                || isTruncated(key)
                || isTruncated(value)
                || headers.stream().anyMatch(each -> isTruncated(each.value()));
    }

    private static boolean isTruncated(@Nullable RecordData data) {
        return data != null && data.isTruncated();
    }

    void addTo(JsonObject json) {
        var list = new ArrayList<JsonObject>();
        for (Header header : headers) {
            list.add(
                    new JsonObject()
                            .with("key", header.key())
                            .with("value", RecordData.toJson(header.value())));
        }
        json.with("key", RecordData.toJson(key))
                .with("value", RecordData.toJson(value))
                .with("headers", list);
        if (omittedHeaders > 0) {
            json.with("omittedHeaders", omittedHeaders);
        }
    }
}
