// Logs in unless KEYTAB is empty, produces one record, and prints the value that it reads back.
// Usage: client franz-go|sarama-v0|sarama-v1|kafka-go BOOTSTRAP TOPIC KRB5_CONF PRINCIPAL KEYTAB [CA_FILE]
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/keytab"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/kerberos"
)

type target struct {
	bootstrap, topic, krb5Conf, user, realm, keytab string
	tls                                             *tls.Config
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// franz-go and Sarama keep gokrb5's defaults, as most programs do.
func withFranz(t target) []byte {
	var mechanisms []sasl.Mechanism
	if t.keytab != "" {
		login := client.NewWithKeytab(t.user, t.realm, must(keytab.Load(t.keytab)), must(config.Load(t.krb5Conf)))
		mechanisms = append(mechanisms, kerberos.Auth{Client: login, Service: "kafka"}.AsMechanismWithClose())
	}
	kafka := must(kgo.NewClient(
		kgo.SeedBrokers(t.bootstrap),
		kgo.DialTLSConfig(t.tls),
		kgo.SASL(mechanisms...),
		kgo.AllowAutoTopicCreation(),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
	))
	defer kafka.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	must(0, kafka.Ping(ctx))
	must(kafka.ProduceSync(ctx, &kgo.Record{Topic: t.topic, Value: []byte(t.topic)}).First())
	kafka.AddConsumeTopics(t.topic)
	fetches := kafka.PollFetches(ctx)
	return must(fetches.Records(), fetches.Err())[0].Value
}

func withSarama(t target, handshakeVersion int16) []byte {
	settings := sarama.NewConfig()
	settings.Producer.Return.Successes = true
	settings.Producer.Retry.Max = 30
	settings.Metadata.Retry.Max = 30
	settings.Net.TLS.Enable, settings.Net.TLS.Config = t.tls != nil, t.tls
	settings.Net.SASL.Enable = t.keytab != ""
	settings.Net.SASL.Version = handshakeVersion
	settings.ApiVersionsRequest = handshakeVersion > 0
	settings.Net.SASL.Mechanism = sarama.SASLTypeGSSAPI
	settings.Net.SASL.GSSAPI = sarama.GSSAPIConfig{
		AuthType:           sarama.KRB5_KEYTAB_AUTH,
		KeyTabPath:         t.keytab,
		KerberosConfigPath: t.krb5Conf,
		ServiceName:        "kafka",
		Username:           t.user,
		Realm:              t.realm,
	}
	kafka := must(sarama.NewClient([]string{t.bootstrap}, settings))
	message := &sarama.ProducerMessage{Topic: t.topic, Value: sarama.StringEncoder(t.topic)}
	partition, offset, err := must(sarama.NewSyncProducerFromClient(kafka)).SendMessage(message)
	must(0, err)
	consumer := must(sarama.NewConsumerFromClient(kafka))
	return (<-must(consumer.ConsumePartition(t.topic, partition, offset)).Messages()).Value
}

// kafka-go has no GSSAPI.
func withKafkaGo(t target) []byte {
	writer := kafkago.Writer{Addr: kafkago.TCP(t.bootstrap), Topic: t.topic, Transport: &kafkago.Transport{TLS: t.tls}}
	must(0, writer.WriteMessages(context.Background(), kafkago.Message{Value: []byte(t.topic)}))
	dialer := &kafkago.Dialer{TLS: t.tls}
	reader := kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{t.bootstrap}, Topic: t.topic, Dialer: dialer})
	return must(reader.ReadMessage(context.Background())).Value
}

func main() {
	t := target{bootstrap: os.Args[2], topic: os.Args[3], krb5Conf: os.Args[4], keytab: os.Args[6]}
	t.user, t.realm, _ = strings.Cut(os.Args[5], "@")
	if len(os.Args) > 7 {
		t.tls = &tls.Config{RootCAs: x509.NewCertPool()}
		t.tls.RootCAs.AppendCertsFromPEM(must(os.ReadFile(os.Args[7])))
	}
	switch os.Args[1] {
	case "franz-go":
		fmt.Printf("%s\n", withFranz(t))
	case "sarama-v0":
		fmt.Printf("%s\n", withSarama(t, sarama.SASLHandshakeV0))
	case "sarama-v1":
		fmt.Printf("%s\n", withSarama(t, sarama.SASLHandshakeV1))
	case "kafka-go":
		fmt.Printf("%s\n", withKafkaGo(t))
	default:
		log.Fatalf("unknown client %s", os.Args[1])
	}
}
