package main

import (
	"context"
	"fmt"
	"time"

	"github.com/segmentio/kafka-go"
)

func newReader(brokers []string) *kafka.Reader {
	return kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders", MaxBytes: 10e6})
}

// The quick start's BatchTimeout, and its balancer when records have keys, are two of the broken applications.
func kafkaGoQuickStart(ctx context.Context, brokers []string) {
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Balancer: &kafka.LeastBytes{}, BatchTimeout: 10 * time.Millisecond}
	defer writer.Close()
	reader := newReader(brokers)
	defer reader.Close()
	for {
		order, err := reader.FetchMessage(ctx)
		if err != nil {
			return
		}
		report(writer.WriteMessages(context.Background(), kafka.Message{Topic: process(order.Value), Value: order.Value}))
		report(reader.CommitMessages(context.Background(), order))
	}
}

func defaultBalancer(ctx context.Context, brokers []string) {
	writer := kafka.NewWriter(kafka.WriterConfig{Brokers: brokers, Topic: "orders", Async: true})
	for count := 0; ctx.Err() == nil; count++ {
		report(writer.WriteMessages(ctx, kafka.Message{Key: fmt.Appendf(nil, "customer-%d", count%5), Value: []byte("{}")}))
		fmt.Println("produced")
		time.Sleep(400 * time.Millisecond)
	}
}

func synchronousWrites(ctx context.Context, brokers []string) {
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "orders", RequiredAcks: kafka.RequireAll}
	for ctx.Err() == nil {
		started := time.Now()
		report(writer.WriteMessages(ctx, kafka.Message{Value: []byte("{}")}))
		fmt.Printf("the write took %.0f s\n", time.Since(started).Seconds())
	}
}

func leakedReaders(ctx context.Context, brokers []string) {
	for ctx.Err() == nil {
		reader := newReader(brokers)
		session, cancel := context.WithTimeout(ctx, 12*time.Second)
		for session.Err() == nil {
			if _, err := reader.ReadMessage(session); err == nil {
				fmt.Println("consumed")
			}
		}
		cancel()
	}
}
