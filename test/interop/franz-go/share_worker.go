// A member of a share group on franz-go. See test/helpers/checks/share-workers.ts.
package main

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func say(line map[string]any) { json.NewEncoder(os.Stdout).Encode(line) }

func complain(err error) {
	if err != nil {
		say(map[string]any{"error": err.Error()})
	}
}

func statusFor(record *kgo.Record) kgo.AckStatus {
	switch wish := string(record.Value); {
	case wish == "reject":
		return kgo.AckReject
	case wish == "poison", wish == "release" && record.DeliveryCount() == 1:
		return kgo.AckRelease
	}
	return kgo.AckAccept
}

func work(client *kgo.Client, records []*kgo.Record, mode string) {
	for _, record := range records {
		say(map[string]any{"offset": record.Offset, "delivery": record.DeliveryCount(), "among": len(records)})
		if mode == "implicit" || mode == "hold" {
			continue
		}
		if string(record.Value) == "renew" {
			record.Ack(kgo.AckRenew)
			complain(client.FlushAcks(context.Background()))
		}
		record.Ack(statusFor(record))
	}
	if mode == "sync" || mode == "limit" {
		complain(client.FlushAcks(context.Background()))
	}
}

func main() {
	bootstrap, name, mode := os.Args[1], os.Args[2], os.Args[3]
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(bootstrap, ",")...),
		kgo.ShareGroup(name),
		kgo.ConsumeTopics(name),
		kgo.FetchMaxWait(200 * time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			complain(results.Error())
			say(map[string]any{"confirmed": results.Ok()})
		}),
	}
	if mode == "limit" {
		options = append(options, kgo.ShareMaxRecords(2), kgo.ShareMaxRecordsStrict())
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		panic(err)
	}
	defer client.Close()
	running, stop := context.WithCancel(context.Background())
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	for running.Err() == nil {
		records := client.PollFetches(running).Records()
		work(client, records, mode)
		if mode == "hold" && len(records) > 0 {
			<-running.Done()
		}
	}
}
