package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ReservedPortsTest {
    @Test
    void portStaysInUseExceptForAListenerThatReusesIt() throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ReservedPorts.next());

        try (var exclusive = new ServerSocket()) {
            exclusive.setReuseAddress(false);
            assertThatThrownBy(() -> exclusive.bind(address)).isInstanceOf(BindException.class);
        }
        try (var listener = new ServerSocket()) {
            listener.bind(address);
            assertThat(listener.getLocalSocketAddress()).isEqualTo(address);
        }
    }
}
