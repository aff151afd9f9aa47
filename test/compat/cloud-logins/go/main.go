// The franz-go set-ups. The head of logins.test.ts describes the input and output.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"strings"

	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
)

func main() {
	mechanism := aws.Auth{AccessKey: os.Getenv("AWS_ACCESS_KEY_ID"), SecretKey: os.Getenv("AWS_SECRET_ACCESS_KEY")}.AsManagedStreamingIAMMechanism()
	if os.Args[1] == "signer" {
		mechanism = oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
			token, _, err := signer.GenerateAuthToken(ctx, os.Getenv("AWS_REGION"))
			return oauth.Auth{Token: token}, err
		})
	}
	options := []kgo.Opt{kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...), kgo.SASL(mechanism), kgo.RecordRetries(1)}
	if len(os.Args) > 2 {
		options = append(options, kgo.DialTLSConfig(&tls.Config{}))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		panic(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		err := client.Ping(context.Background())
		if err == nil {
			err = client.ProduceSync(context.Background(), &kgo.Record{Topic: lines.Text(), Value: []byte("v")}).FirstErr()
		}
		if err != nil {
			fmt.Println("failed", err)
			return
		}
		fmt.Println("sent")
	}
}
