package dev.odradek.compat.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/// A Kafka Streams application that counts numbered records by their last digit, exactly once. It
/// has a repartition topic and a changelog, and Streams' defaults for purging and sessions. Its
/// arguments are `<client properties> <state directory>`.
public final class OrderCounts {
    /// The application's ID, with which the names of all its topics and producers begin.
    static final String ID = "shop";

    static final String INPUT = ID + "-orders";
    static final String OUTPUT = ID + "-counts";
    static final String REPARTITION = ID + "-digits-repartition";
    static final int KEYS = 10;

    private OrderCounts() {}

    /// Runs until the process is terminated.
    public static void main(String[] arguments) throws IOException {
        var settings = new Properties();
        try (var in = Files.newInputStream(Path.of(arguments[0]))) {
            settings.load(in);
        }
        settings.put("application.id", ID);
        settings.put("state.dir", arguments[1]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.String().getClass());
        settings.put("default.value.serde", Serdes.String().getClass());
        var builder = new StreamsBuilder();
        builder.<String, String>stream(INPUT)
                .groupBy((_, value) -> lastDigit(value), Grouped.as("digits"))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("totals")))
                .toStream()
                .mapValues(count -> count.toString())
                .to(OUTPUT);
        var streams = new KafkaStreams(builder.build(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close, "close-streams"));
        streams.start();
    }

    private static String lastDigit(String value) {
        int end = value.indexOf(' ');
        return value.substring(end - 1, end);
    }
}
