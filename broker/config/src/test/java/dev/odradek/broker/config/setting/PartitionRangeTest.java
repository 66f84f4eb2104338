package dev.odradek.broker.config.setting;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartitionRangeTest {
    private static final String ID = "MkU3OEVBNTcwNTJENDM2Qg";

    @Test
    void parsesWhatItPrints() {
        assertThat(PartitionRange.parse(" " + ID + ":3:10-19").orElseThrow())
                .hasToString(ID + ":3:10-19");
    }

    @Test
    void rejectsAnythingElse() {
        assertThat(
                        new String[] {
                            "",
                            "orders:3:10-19",
                            ID + ":3:19-10",
                            ID + ":3:10-",
                            ID + ":-1:1-2",
                            ID + ":3:1-" + "9".repeat(19)
                        })
                .allSatisfy(text -> assertThat(PartitionRange.parse(text)).isEmpty());
    }
}
