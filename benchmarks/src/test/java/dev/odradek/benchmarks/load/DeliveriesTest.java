package dev.odradek.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeliveriesTest {
    private final Deliveries deliveries = new Deliveries();

    @Test
    void acceptsExactlyOnceDeliveryInAnyOrder() {
        deliveries.add(10, 19);
        deliveries.add(0, 9);
        assertThat(deliveries.faults()).isNull();
    }

    @Test
    void reportsMissingRecords() {
        deliveries.add(0, 4);
        deliveries.add(10, 19);
        assertThat(deliveries.faults())
                .isEqualTo(
                        "5 of the first 20 records were not delivered, and 0 ranges were"
                                + " delivered twice");
    }

    @Test
    void reportsDuplicateDeliveries() {
        deliveries.add(0, 9);
        deliveries.add(9, 19);
        assertThat(deliveries.faults())
                .isEqualTo(
                        "0 of the first 20 records were not delivered, and 1 ranges were"
                                + " delivered twice");
    }
}
