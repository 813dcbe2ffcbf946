package shop;

import static org.junit.jupiter.api.Assertions.*;

import java.util.List;
import java.util.UUID;
import org.brokerbench.*;
import org.junit.jupiter.api.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

/** The nested classes run in order, so that the last ones return to a context that Spring has cached and paused. */
@SpringBootTest(properties = {"spring.kafka.consumer.bootstrap-servers=production.invalid:9092", "shop.output=payments"})
@Brokerbench(topics = {"orders", "${shop.output}"}, schemaRegistry = true)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ContextsTest {
  static KafkaCluster first;

  static void assertBills(KafkaCluster kafka) {
    String key = UUID.randomUUID().toString();
    kafka.waitForAssignment("billing");
    kafka.produce("orders", key, "order");
    kafka.waitForConsumed("billing");
    assertEquals(List.of(key), kafka.waitForRecords("payments", 1).stream().map(KafkaRecord::keyAsString).toList());
  }

  @RepeatedTest(3)
  void listenersAndTopicBeansSurviveResets(KafkaCluster kafka, @Autowired KafkaAdmin admin) {
    first = kafka;
    assertBills(kafka);
    assertEquals(3, admin.describeTopics("prices").get("prices").partitions().size());
  }

  @Test
  void setsTheRegistryUrl(@Autowired KafkaCluster kafka, @Autowired ConsumerFactory<?, ?> consumers) {
    assertEquals(kafka.schemaRegistryUrl(), consumers.getConfigurationProperties().get("schema.registry.url"));
  }

  @Nested
  @Order(1)
  @TestPropertySource(properties = "shop.variant=other")
  class OtherContext {
    @Test
    void hasItsOwnCluster(KafkaCluster kafka) {
      assertNotSame(first, kafka);
      assertBills(kafka);
    }
  }

  @Nested
  @Order(2)
  @DirtiesContext
  class CachedContext {
    @BeforeAll
    static void setUp(KafkaCluster kafka) {
      kafka.createTopics("refunds");
    }

    @RepeatedTest(2)
    void reusesTheCluster(KafkaCluster kafka) {
      assertSame(first, kafka);
      assertBills(kafka);
      assertThrows(BrokerbenchException.class, () -> kafka.createTopics("refunds"));
    }
  }

  @Nested
  @Order(3)
  class AfterDirtiesContext {
    @Test
    void hasANewCluster(KafkaCluster kafka) {
      assertThrows(BrokerbenchException.class, first::findings);
      assertBills(kafka);
    }
  }
}
