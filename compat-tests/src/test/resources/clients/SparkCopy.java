import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

// Copies the committed records that are available, each to the same partition: `<bootstrap> <from> <to> [<first timestamp>]`.
// It continues from the checkpoint in the directory `checkpoint-<to>`.
public class SparkCopy {
    public static void main(String[] arguments) throws Exception {
        var spark =
                SparkSession.builder()
                        .master("local[2]")
                        .config("spark.ui.enabled", "false")
                        .config("spark.driver.host", "127.0.0.1")
                        .getOrCreate();
        var source =
                spark.readStream()
                        .format("kafka")
                        .option("kafka.bootstrap.servers", arguments[0])
                        .option("kafka.isolation.level", "read_committed")
                        .option("subscribe", arguments[1])
                        .option("startingOffsets", "earliest")
                        .option("maxOffsetsPerTrigger", "1000");
        if (arguments.length > 3) {
            source.option("startingTimestamp", arguments[3]);
        }
        source.load()
                .select("key", "value", "partition")
                .writeStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", arguments[0])
                .option("topic", arguments[2])
                .option("checkpointLocation", "checkpoint-" + arguments[2])
                .trigger(Trigger.AvailableNow())
                .start()
                .awaitTermination();
        spark.stop();
    }
}
