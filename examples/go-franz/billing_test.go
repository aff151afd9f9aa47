package billing

import (
	"context"
	"log"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"ottla/ottlatest"
)

// Most tests share this broker. Use resets it for each of them.
var broker *ottlatest.Broker

func TestMain(m *testing.M) {
	var err error
	broker, err = ottlatest.Launch(context.Background(),
		ottlatest.Topic("orders", 3), ottlatest.Topic("invoices", 1), ottlatest.Topic("rejected-orders", 1))
	if err != nil {
		log.Fatal(err)
	}
	defer broker.Stop()
	m.Run()
}

// startBilling runs the application until the test ends.
func startBilling(t *testing.T, kafka *ottlatest.Kafka, options ...kgo.Opt) {
	stopped := make(chan error)
	go func() { stopped <- Run(t.Context(), append(options, kgo.SeedBrokers(kafka.Addrs()...))...) }()
	t.Cleanup(func() {
		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})
}

func order(key string, price, quantity int) ottlatest.NewRecord {
	return ottlatest.NewRecord{Key: key, Value: Order{Price: price, Quantity: quantity}}
}

func TestAnOrderGetsAnInvoice(t *testing.T) {
	kafka := broker.Use(t)
	startBilling(t, kafka)

	kafka.Produce("orders", order("order-1", 4, 3))

	var invoice Invoice
	if err := kafka.AwaitRecords("invoices", 1)[0].JSON(&invoice); err != nil || invoice.Total != 12 {
		t.Errorf("got %+v and the error %v, want a total of 12", invoice, err)
	}
}

func TestAnUnreadableOrderGetsNoInvoice(t *testing.T) {
	kafka := broker.Use(t)
	startBilling(t, kafka)

	kafka.Produce("orders", ottlatest.NewRecord{Key: "order-2", Value: "not JSON"})

	// With a lag of 0, the application has handled every order. That is how to test that something does not happen.
	kafka.WaitForLag("billing", 0)
	if invoices := kafka.Records("invoices"); len(invoices) != 0 {
		t.Errorf("got the invoices %v, want none", invoices)
	}
	if rejected := kafka.Records("rejected-orders"); len(rejected) != 1 || rejected[0].Header("error") == "" {
		t.Errorf("got the rejected orders %v, want one with an error header", rejected)
	}
}

func TestAnInvoiceIsWrittenOnceAlthoughTheResponseIsLost(t *testing.T) {
	kafka := broker.Use(t)
	startBilling(t, kafka)

	// The broker stores the invoice and then closes the connection, so the producer sends the invoice again.
	kafka.Fault(ottlatest.FaultRule{API: "Produce", Topic: "invoices", After: true, Disconnect: true})
	kafka.Produce("orders", order("order-3", 5, 1))

	kafka.WaitForLag("billing", 0)
	kafka.VerifyFaults()
	if invoices := kafka.Records("invoices"); len(invoices) != 1 {
		t.Errorf("got the invoices %v, want one", invoices)
	}
}

func TestBillingRejoinsAfterItsSessionExpires(t *testing.T) {
	kafka := broker.Use(t)
	startBilling(t, kafka)
	kafka.WaitForMembers("billing", 1)
	before := kafka.Group("billing").Members[0].MemberID

	kafka.ExpireMember("billing", before)

	kafka.WaitForMembers("billing", 1)
	if after := kafka.Group("billing").Members[0].MemberID; after == before {
		t.Errorf("the member %s is still in the group", before)
	}
}

func TestBillingSurvivesTheLossOfABrokerInASecuredCluster(t *testing.T) {
	kafka := ottlatest.Start(t, ottlatest.Brokers(3), ottlatest.TLS(), ottlatest.User("billing", "secret"),
		ottlatest.Config("default.replication.factor", 3), ottlatest.Topic("orders", 1), ottlatest.Topic("invoices", 1))
	login := scram.Auth{User: "billing", Pass: "secret"}
	startBilling(t, kafka, kgo.DialTLSConfig(kafka.TLSConfig()), kgo.SASL(login.AsSha256Mechanism()))
	kafka.Produce("orders", order("order-4", 1, 1))
	kafka.WaitForLag("billing", 0)

	kafka.Kill(kafka.LeaderOf("invoices", 0))
	kafka.Produce("orders", order("order-5", 2, 1))

	if invoices := kafka.AwaitRecords("invoices", 2); string(invoices[1].Key) != "order-5" {
		t.Errorf("got the invoices %v, want those of order-4 and order-5", invoices)
	}
}
