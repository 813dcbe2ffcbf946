package main

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func sharedInstanceID(ctx context.Context, brokers []string) {
	client := must(kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("billing"), kgo.InstanceID("billing-1"), kgo.ConsumeTopics("orders")))
	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		report(fetches.Err())
		fetches.EachRecord(func(order *kgo.Record) { process(order.Value) })
	}
}

func missingTopic(ctx context.Context, brokers []string) {
	client := must(kgo.NewClient(kgo.SeedBrokers(brokers...)))
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		report(client.ProduceSync(ctx, &kgo.Record{Topic: "payments", Value: []byte("{}")}).FirstErr())
	}
}
