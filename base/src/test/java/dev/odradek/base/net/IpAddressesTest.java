package dev.odradek.base.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "2001:DB8::0001, 2001:db8:0:0:0:0:0:1",
        "[::1], 0:0:0:0:0:0:0:1",
        "fe80::1%absent0, fe80:0:0:0:0:0:0:1",
        "[fe80::1%7], fe80:0:0:0:0:0:0:1",
        "::ffff:10.0.0.1, 10.0.0.1",
        "::FFFF:a00:1, 10.0.0.1",
        "00010.000.000.100, 10.0.0.100"
    })
    void parsesEverySpelling(String text, String expected) {
        assertThat(IpAddresses.parseComplete(text)).isEqualTo(InetAddress.ofLiteral(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "*",
                "localhost",
                "10.1",
                "1",
                "10.0.0.256",
                "10.0.0.1%1",
                "[10.0.0.1]",
                "::1%",
                "[::1",
                "::1/128",
                "1::2::3",
                " ::1",
                "[",
                "[]",
                ":"
            })
    void rejectsOtherText(String text) {
        assertThat(IpAddresses.parseComplete(text)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "kafka, kafka, true",
        "kafka, other, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "::1, localhost, false",
        "fe80::1%a, FE80::01%a, true",
        "fe80::1%a, fe80::1%b, false"
    })
    void comparesHostsWithTheirZones(String one, String other, boolean isSame) {
        assertThat(IpAddresses.isSameHost(one, other)).isEqualTo(isSame);
    }

    @Test
    void subnetIgnoresZoneThatThisMachineLacks() {
        assertThat(Subnet.parseCidr("fe80::%absent0/10")).isEqualTo(Subnet.parse("fe80::/10"));
        assertThat(Subnet.parse("fe80::1%absent0")).isEqualTo(Subnet.parse("fe80::1"));
    }
}
