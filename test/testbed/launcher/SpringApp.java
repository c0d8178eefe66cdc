import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.util.backoff.FixedBackOff;

/** Has a listener for each way in which Spring handles a failure. The argument is a file with its settings. */
@EnableAutoConfiguration
@EnableScheduling
public class SpringApp {
    private static final String POISON = "poison";

    public static void main(String[] args) {
        SpringApplication.run(SpringApp.class, "--spring.config.location=file:" + args[0]);
    }

    @Bean
    static DefaultErrorHandler deadLetters(KafkaTemplate<?, ?> template) {
        return new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 0));
    }

    @KafkaListener(groupId = "invoicing", topics = "invoices")
    void invoice(String value) {
        if (value.equals(POISON)) {
            throw new IllegalArgumentException("not an invoice");
        }
    }

    @RetryableTopic(attempts = "3", backOff = @BackOff(delay = 1000, multiplier = 45, maxDelay = 45_000))
    @KafkaListener(groupId = "charging", topics = "payments")
    void charge(ConsumerRecord<String, String> record) {
        if (!record.topic().endsWith("-45000")) {
            throw new IllegalStateException("only the last attempt succeeds");
        }
    }

    @KafkaListener(groupId = "shipping", topics = "parcels", properties = "value.deserializer=SpringApp$Parser")
    void ship(ConsumerRecord<String, String> record) {
        System.out.println("read: " + record.partition() + " " + record.offset() + " "
                + System.currentTimeMillis() + " " + record.value());
    }

    /** Spring cannot get past a message that a deserializer rejects. */
    public static final class Parser implements Deserializer<String> {
        @Override
        public String deserialize(String topic, byte[] data) {
            String value = new String(data, StandardCharsets.UTF_8);
            if (value.equals(POISON)) {
                // Spring tries again at once, which would use a whole core.
                LockSupport.parkNanos(1_000_000_000);
                throw new SerializationException("not a parcel");
            }
            return value;
        }
    }
}
