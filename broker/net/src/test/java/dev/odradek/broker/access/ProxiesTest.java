package dev.odradek.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.Subnet;
import dev.odradek.broker.net.http.HttpPages;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
    private final Proxies proxies =
            new Proxies(List.of(Subnet.parse("10.1.0.0/16"), Subnet.parse("fd00::1")));

    private static HttpPages.Request request(String peer, String header, String value) {
        var from = new InetSocketAddress(InetAddress.ofLiteral(peer), 50_000);
        var transport = new HttpPages.Transport(from, null, false);
        return new HttpPages.Request(
                "GET", "/", Map.of(), Map.of(header, value), transport, new byte[0]);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.1.0.1|192.0.2.1|192.0.2.1",
                "10.1.0.1|127.0.0.1, 192.0.2.1, 10.1.255.9|192.0.2.1",
                "10.1.0.1|192.0.2.1:5000|192.0.2.1",
                "fd00::1|2001:db8::7|2001:db8::7",
                "fd00::1|[2001:db8::7]:5000|2001:db8::7",
                "fd00::1|fe80::7%absent0|fe80::7",
                "10.1.0.1|192.0.2.1, unknown|10.1.0.1",
                "10.1.0.1|''|10.1.0.1",
                "10.2.0.1|192.0.2.1|10.2.0.1",
                "fd00::2|192.0.2.1|fd00::2",
                "127.0.0.1|192.0.2.1|127.0.0.1",
            })
    void takesTheClientAddressFromTrustedProxiesOnly(String peer, String header, String client) {
        assertThat(proxies.clientAddress(request(peer, "x-forwarded-for", header)))
                .isEqualTo(InetAddress.ofLiteral(client));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.1.0.1|x-forwarded-proto|https|true|false",
                "127.0.0.1|x-forwarded-proto|HTTPS|true|false",
                "127.0.0.1|forwarded|for=192.0.2.1; Proto=\"https\", for=10.1.0.1|true|false",
                "127.0.0.1|x-forwarded-proto|http|false|true",
                "127.0.0.1|accept|*/*|false|false",
                "10.1.0.1|accept|*/*|false|true",
                "10.2.0.1|x-forwarded-proto|https|false|true",
            })
    void takesTheSchemeFromTrustedAndLocalProxiesOnly(
            String peer, String header, String value, boolean isEncrypted, boolean isExposed) {
        assertThat(proxies.isEncrypted(request(peer, header, value))).isEqualTo(isEncrypted);
        assertThat(proxies.isExposed(request(peer, header, value))).isEqualTo(isExposed);
    }
}
