package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClassNamesTest {
    /// A name in a stack trace, a comment or a search must lead to one file.
    @Test
    void areUniqueInTheProduct() throws Exception {
        assertThat(ProductSource.all().stream().map(ProductSource::simpleName))
                .contains("PartitionLog", "MirrorTool")
                .doesNotHaveDuplicates();
    }
}
