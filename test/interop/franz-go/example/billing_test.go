package shop

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// startBilling runs the application under test until the test ends. It turns each new order into a payment.
func startBilling(t *testing.T, bootstrap string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.DisableAutoCommit())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	go func() {
		ctx := context.Background()
		for fetches := client.PollFetches(ctx); !fetches.IsClientClosed(); fetches = client.PollFetches(ctx) {
			for _, order := range fetches.Records() {
				if client.ProduceSync(ctx, &kgo.Record{Topic: "payments", Key: order.Key, Value: order.Value}).FirstErr() == nil {
					client.CommitRecords(ctx, order)
				}
			}
		}
	}()
}
