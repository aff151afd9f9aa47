// The Go side of the benchmarks: a franz-go load generator, kfake and the replay server.
// Each subcommand prints JSON objects on standard output, one on each line.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	flags      = flag.NewFlagSet("load", flag.ExitOnError)
	bootstrap  = flags.String("bootstrap", "", "host:port of each server, separated by commas")
	topic      = flags.String("topic", "", "the topic, or the prefix of many topics")
	records    = flags.Int("records", 0, "the number of records in the topic after a produce run")
	codec      = flags.String("codec", "none", "none, lz4, zstd, snappy or gzip")
	producers  = flags.Int("producers", 1, "the number of one-record producers")
	fetchBytes = flags.Int("fetch-bytes", 1<<20, "the fetch size per partition; the default is that of franz-go")
	topics     = flags.Int("topics", 1, "the number of topics to create or delete")
	seconds    = flags.Float64("seconds", 1, "how long to repeat an operation")
	ctx        = context.Background()
)

func main() {
	commands := map[string]func() any{
		"kfake":   serveKfake,
		"replay":  serveReplay,
		"create":  createTopic,
		"delete":  deleteTopic,
		"batches": produceBatches,
		"singles": produceSingleRecords,
		"consume": consume,

		"create-many":  func() any { return inBatches(createAndAwaitLeaders) },
		"delete-many":  func() any { return inBatches(remove) },
		"writes":       repeatWrites,
		"transactions": repeatTransactions,
		"topics":       func() any { return repeatTopics(func(string) {}) },
		"tests":        func() any { return repeatTopics(readInGroup) },
	}
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		check(fmt.Errorf("usage: %s %s [flags]", os.Args[0], strings.Join(slices.Sorted(maps.Keys(commands)), " | ")))
	}
	check(flags.Parse(os.Args[2:]))
	report(commands[os.Args[1]]())
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func report(value any) {
	check(json.NewEncoder(os.Stdout).Encode(value))
}

func newClient(options ...kgo.Opt) *kgo.Client {
	// Client metrics (KIP-714) are off, so that all servers receive the same requests.
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(*bootstrap, ",")...), kgo.DisableClientMetrics())...)
	check(err)
	return client
}

// serveKfake reports its address and serves until the process is killed.
func serveKfake() any {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	check(err)
	report(map[string]string{"bootstrap": cluster.ListenAddrs()[0]})
	select {}
}

func createTopic() any {
	_, err := kadm.NewClient(newClient()).CreateTopic(ctx, 1, 1, nil, *topic)
	check(err)
	return struct{}{}
}

func deleteTopic() any {
	_, err := kadm.NewClient(newClient()).DeleteTopic(ctx, *topic)
	check(err)
	return struct{}{}
}
