package dev.odradek.broker.replica.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OldClientsTagTest {
    private static OldClientReport report(int clients, String text, long lastSeenMs) {
        var requests = new ArrayList<RequestVersion>();
        for (ApiKey key : ApiKey.values()) {
            Api<?, ?> api = Apis.of(key);
            for (short v = api.lowestLegacyVersion(); v < api.lowestVersion(); v++) {
                requests.add(new RequestVersion(key.id(), v));
            }
        }
        var client = new OldClient(text, text, "ffff:".repeat(7) + "ffff");
        return new OldClientReport(
                Collections.nCopies(
                        clients, new OldClientReport.Entry(client, requests, lastSeenMs)),
                true);
    }

    @Test
    void fullReportFitsTheFieldAndArrivesInTheReadersTime() {
        for (String text : List.of("", "€".repeat(128) + "...")) {
            RawTaggedField field =
                    OldClientsTag.write(report(OldClientReport.ENTRIES_MAX, text, 900), 1_000);

            assertThat(field.data().length).isLessThan(MessageReader.UNKNOWN_TAG_BYTES_MAX);
            assertThat(OldClientsTag.read(List.of(field), 5_000))
                    .isEqualTo(report(OldClientReport.ENTRIES_MAX, text, 4_900));
        }
    }

    @Test
    void ignoresAppendedDataAndRejectsTruncatedData() {
        byte[] data = OldClientsTag.write(report(1, "a", 0), 0).data();

        assertThat(read(Arrays.copyOf(data, data.length + 3))).isEqualTo(report(1, "a", 0));
        for (int length = 0; length < data.length; length++) {
            byte[] truncated = Arrays.copyOf(data, length);
            assertThatThrownBy(() -> read(truncated)).isInstanceOf(MalformedMessageException.class);
        }
    }

    private static @Nullable OldClientReport read(byte[] data) {
        return OldClientsTag.read(List.of(PrivateTag.OLD_CLIENTS.field(data)), 0);
    }
}
