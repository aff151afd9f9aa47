package billing

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"ottla/ottlatest"
)

// A goroutine cannot be killed, so the test binary runs the application in a child process that has this variable.
const brokerVariable = "BILLING_BROKER"

func init() {
	if address := os.Getenv(brokerVariable); address != "" {
		// The pipe closes when the test binary ends, even after a timeout.
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin)
			os.Exit(1)
		}()
		// The loop stands for a supervisor that restarts the application after an error.
		for {
			fmt.Fprintln(os.Stderr, Run(context.Background(), kgo.SeedBrokers(address)))
		}
	}
}

func TestNoOrderIsLostUnderChaos(t *testing.T) {
	// On the shared broker, the next test would wait for the session of the last killed process to expire.
	kafka := ottlatest.Start(t, ottlatest.Topic("orders", 3), ottlatest.Topic("invoices", 1), ottlatest.Topic("rejected-orders", 1))
	var billing *exec.Cmd
	start := func() error {
		billing = exec.CommandContext(t.Context(), os.Args[0])
		billing.Env = append(os.Environ(), brokerVariable+"="+kafka.Addrs()[0])
		if _, err := billing.StdinPipe(); err != nil {
			return err
		}
		return billing.Start()
	}
	if err := start(); err != nil {
		t.Fatal(err)
	}
	// The end of the test's context kills the process, and Wait reports each kill as an error.
	t.Cleanup(func() { _ = billing.Wait() })

	chaos := kafka.Chaos(ottlatest.ChaosOptions{Seed: new(7), Crash: func(moment ottlatest.CrashMoment) error {
		t.Log(moment.Description)
		if err := billing.Process.Kill(); err != nil {
			return err
		}
		_ = billing.Wait()
		return start()
	}})
	for number := range 10 {
		kafka.Produce("orders", order(fmt.Sprint("order-", number), 4, 3))
	}
	chaos.StopAfter(20)

	kafka.WaitForLag("billing", 0)
	kafka.VerifyDelivery(ottlatest.DeliveryCheck{From: []string{"orders"}, To: []string{"invoices", "rejected-orders"}})
}

func TestAdviceFindsARiskySetting(t *testing.T) {
	kafka := broker.Use(t)
	startBilling(t, kafka, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	kafka.Produce("orders", order("order-1", 4, 3))
	kafka.WaitForLag("billing", 0)

	advice := kafka.Advice()
	if !slices.ContainsFunc(advice, func(each ottlatest.Advice) bool { return each.Kind == "acks-below-all" }) {
		t.Errorf("got the advice %+v, want an entry about acks", advice)
	}
}
