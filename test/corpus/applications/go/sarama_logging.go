// The sarama applications that log what they process, for the record histories.
package main

import (
	"context"
	"fmt"
	"time"

	"github.com/IBM/sarama"
)

// consumeAndLog processes each order for the given time, and then marks its offset plus the increment.
func consumeAndLog(ctx context.Context, brokers []string, config *sarama.Config, work time.Duration, increment int64) {
	group := must(sarama.NewConsumerGroup(brokers, "billing", config))
	consumeUntilDone(ctx, group, func(session sarama.ConsumerGroupSession, order *sarama.ConsumerMessage) {
		fmt.Println("started billing", order.Partition, order.Offset)
		time.Sleep(work)
		fmt.Println("finished billing", order.Partition, order.Offset)
		session.MarkOffset(order.Topic, order.Partition, order.Offset+increment, "")
	})
}

func marksSlowly(ctx context.Context, brokers []string) {
	config := saramaConfig()
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	consumeAndLog(ctx, brokers, config, 500*time.Millisecond, 1)
}

func startsAtNewest(ctx context.Context, brokers []string) {
	consumeAndLog(ctx, brokers, sarama.NewConfig(), 0, 1)
}

func marksLastOffset(ctx context.Context, brokers []string) {
	consumeAndLog(ctx, brokers, saramaConfig(), 0, 0)
}
