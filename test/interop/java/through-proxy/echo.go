// echo BOOTSTRAP NAME: see proxy-leader-moves.test.ts.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	name := os.Args[2]
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Args[1]),
		kgo.ClientID("app-"+name),
		kgo.DefaultProduceTopic(name),
		kgo.ConsumerGroup(name),
		kgo.ConsumeTopics(name),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.FetchMaxWait(500*time.Millisecond),
	)
	if err != nil {
		panic(err)
	}
	go func() {
		for range time.Tick(40 * time.Millisecond) {
			client.Produce(context.Background(), kgo.StringRecord(fmt.Sprint(time.Now().UnixMilli())), nil)
		}
	}()
	for {
		client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
	}
}
