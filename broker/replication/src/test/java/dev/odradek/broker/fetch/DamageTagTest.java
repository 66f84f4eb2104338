package dev.odradek.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DamageTagTest {
    @ParameterizedTest
    @CsvSource({"0, 1, true", "5, 9, true", "5, 5, false", "9, 5, false", "-1, 5, false"})
    void readsOnlyANonEmptyRangeOfOffsets(long fromOffset, long untilOffset, boolean isValid) {
        var tag = new DamageTag(fromOffset, untilOffset);
        var data = new PartitionData();

        tag.addTo(data);

        assertThat(DamageTag.find(data)).isEqualTo(isValid ? tag : null);
    }

    @Test
    void ignoresAMissingOrTruncatedField() {
        var data = new PartitionData();
        assertThat(DamageTag.find(data)).isNull();

        data.unknownTaggedFields(List.of(PrivateTag.DAMAGE.field(new byte[15])));
        assertThat(DamageTag.find(data)).isNull();
    }
}
