package shop;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;

/** The application of the manual's Spring example. */
@SpringBootApplication
class Shop {
  @Autowired KafkaTemplate<String, String> template;

  @Bean
  static NewTopic prices() {
    return TopicBuilder.name("prices").partitions(3).compact().build();
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(ConsumerRecord<String, String> order) {
    template.send("payments", order.key(), "paid").join();
  }
}
