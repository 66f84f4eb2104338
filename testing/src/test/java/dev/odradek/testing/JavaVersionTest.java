package dev.odradek.testing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class JavaVersionTest {
    @Test
    void rejectsOldJavaWithActionableMessage() {
        assertThatThrownBy(() -> JavaVersion.check(21, "/usr/lib/jvm/java-21"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("needs Java 25 or later")
                .hasMessageContaining("runs on Java 21 in /usr/lib/jvm/java-21")
                .hasMessageContaining("jdkToolchain");
    }

    @Test
    void acceptsSupportedJava() {
        assertThatCode(() -> JavaVersion.check(25, "")).doesNotThrowAnyException();
    }
}
