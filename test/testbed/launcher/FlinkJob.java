import java.io.File;
import java.io.FileInputStream;
import java.util.Properties;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies a topic exactly once. The arguments are a file with Flink's settings, the input and the output. */
public final class FlinkJob {
    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        try (FileInputStream in = new FileInputStream(args[0])) {
            settings.load(in);
        }
        String brokers = settings.getProperty("bootstrap.servers");
        String name = settings.getProperty("pipeline.name");
        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(brokers)
                .setGroupId(name)
                .setTopics(args[1])
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        KafkaSink<String> sink = KafkaSink.<String>builder()
                .setBootstrapServers(brokers)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(name)
                // Flink's default exceeds the maximum of the brokers.
                .setProperty("transaction.timeout.ms", "900000")
                .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                        .setTopic(args[2])
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();
        Configuration configuration = ConfigurationUtils.createConfiguration(settings);
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(1, configuration);
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "input")
                .map(new Trap(new File(settings.getProperty("evenkeel.trap"))))
                .sinkTo(sink);
        flink.execute();
    }

    /** If a file exists, it blocks the task after the next checkpoint, so that the sink cannot commit. */
    public static final class Trap implements MapFunction<String, String>, CheckpointedFunction {
        private final File file;
        private long lastCheckpoint;

        Trap(File file) {
            this.file = file;
        }

        @Override
        public void snapshotState(FunctionSnapshotContext context) throws InterruptedException {
            if (file.delete()) {
                lastCheckpoint = context.getCheckpointId();
                // The next message must reach the task before the confirmation of the checkpoint does.
                Thread.sleep(2000);
            }
        }

        @Override
        public String map(String value) throws InterruptedException {
            if (lastCheckpoint != 0) {
                System.out.println("blocked after checkpoint " + lastCheckpoint);
                Thread.sleep(Long.MAX_VALUE);
            }
            return value;
        }

        @Override
        public void initializeState(FunctionInitializationContext context) {}
    }

    private FlinkJob() {}
}
