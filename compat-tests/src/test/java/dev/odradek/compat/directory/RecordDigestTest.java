package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Tampering;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordDigestTest {
    @ParameterizedTest
    @EnumSource
    void differsFromDigestOfIntactRecords(Tampering tampering) {
        tampering.assertNoticedBy(
                numbers -> assertThat(digest(numbers)).isEqualTo(digest(Tampering.INTACT)));
    }

    private static String digest(List<Integer> numbers) {
        var digest = new ClusterView.Digest();
        for (int offset = 0; offset < numbers.size(); offset++) {
            byte[] value = {numbers.get(offset).byteValue()};
            digest.add(new ConsumerRecord<>("orders", 0, offset, value, value));
        }
        return digest.toString();
    }
}
