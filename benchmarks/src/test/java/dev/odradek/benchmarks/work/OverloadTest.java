package dev.odradek.benchmarks.work;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class OverloadTest {
    @Test
    void rejectsSaturatedClient() {
        assertThatCode(() -> Overload.REJECT.checkClient("sending", 85, 100))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> Overload.REJECT.checkClient("sending", 86, 100))
                .hasMessage("the client was saturated: sending took 86 % of a core");
    }

    @Test
    void rejectsOverloadedBroker() {
        assertThatCode(() -> Overload.REJECT.checkBroker(100, 97)).doesNotThrowAnyException();
        assertThatThrownBy(() -> Overload.REJECT.checkBroker(100, 96))
                .hasMessageEndingWith("100 requests sent, 96 completed");
    }

    @Test
    void acceptsBothOnRequest() {
        assertThatCode(() -> Overload.ACCEPT.checkClient("sending", 100, 100))
                .doesNotThrowAnyException();
        assertThatCode(() -> Overload.ACCEPT.checkBroker(100, 0)).doesNotThrowAnyException();
    }
}
