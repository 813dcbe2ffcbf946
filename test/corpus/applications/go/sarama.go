package main

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
)

type handler func(sarama.ConsumerGroupSession, *sarama.ConsumerMessage)

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (handle handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	fmt.Println("claimed", claim.Partition())
	for {
		select {
		case message, isOpen := <-claim.Messages():
			if !isOpen {
				return nil
			}
			handle(session, message)
		case <-session.Context().Done():
			return nil
		}
	}
}

func saramaConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.Return.Successes = true
	return config
}

func consumeUntilDone(ctx context.Context, group sarama.ConsumerGroup, handle handler) {
	for ctx.Err() == nil {
		report(group.Consume(ctx, []string{"orders"}, handle))
	}
	report(group.Close())
}

func mark(session sarama.ConsumerGroupSession, message *sarama.ConsumerMessage) {
	fmt.Println("consumed")
	session.MarkMessage(message, "")
}

func saramaQuickStart(ctx context.Context, brokers []string) {
	producer := must(sarama.NewSyncProducer(brokers, saramaConfig()))
	defer producer.Close()
	group := must(sarama.NewConsumerGroup(brokers, "billing", saramaConfig()))
	go onCommand(func(command string) {
		if command == "pause" {
			group.PauseAll()
		} else {
			group.ResumeAll()
		}
	})
	consumeUntilDone(ctx, group, func(session sarama.ConsumerGroupSession, order *sarama.ConsumerMessage) {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{
			Topic: process(order.Value),
			Key:   sarama.ByteEncoder(order.Key),
			Value: sarama.ByteEncoder(order.Value),
		})
		report(err)
		session.MarkMessage(order, "")
	})
}

func neverCommits(ctx context.Context, brokers []string) {
	config := saramaConfig()
	config.Consumer.Offsets.AutoCommit.Enable = false
	consumeUntilDone(ctx, must(sarama.NewConsumerGroup(brokers, "billing", config)), mark)
}

// Sarama has since fixed the race in its Commit, so this application builds the requests itself, and delays some of them.
func reorderedCommits(ctx context.Context, brokers []string) {
	config := saramaConfig()
	config.Consumer.Offsets.AutoCommit.Enable = false
	client := must(sarama.NewClient(brokers, config))
	group := must(sarama.NewConsumerGroupFromClient("billing", client))
	var commits atomic.Int32
	consumeUntilDone(ctx, group, func(session sarama.ConsumerGroupSession, order *sarama.ConsumerMessage) {
		fmt.Println("consumed")
		request := &sarama.OffsetCommitRequest{
			Version:                 6,
			ConsumerGroup:           "billing",
			ConsumerID:              session.MemberID(),
			ConsumerGroupGeneration: session.GenerationID(),
		}
		request.AddBlock(order.Topic, order.Partition, order.Offset+1, 0, "")
		go func() {
			if commits.Add(1)%7 == 0 {
				time.Sleep(2500 * time.Millisecond)
			}
			_, err := must(client.Coordinator("billing")).CommitOffset(request)
			report(err)
		}()
	})
}

func consumesOnce(ctx context.Context, brokers []string) {
	group := must(sarama.NewConsumerGroup(brokers, "billing", saramaConfig()))
	report(group.Consume(ctx, []string{"orders"}, handler(mark)))
	fmt.Println("Consume returned")
	<-ctx.Done()
}

func largeRecords(ctx context.Context, brokers []string) {
	config := saramaConfig()
	config.Producer.MaxMessageBytes = 20_000_000
	producer := must(sarama.NewSyncProducer(brokers, config))
	for ; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "files", Value: sarama.StringEncoder(strings.Repeat("x", 20_000))})
		report(err)
	}
}
