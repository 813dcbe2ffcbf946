/**
 * A Kafka cluster for tests, without Docker. Annotate a JUnit Jupiter class with {@link org.brokerbench.Brokerbench}, or start a
 * {@link org.brokerbench.KafkaCluster} yourself.
 */
package org.brokerbench;
