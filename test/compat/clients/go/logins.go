package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// logins <bootstrap> <CA file> <logins as JSON>: connects over SASL_SSL with each login, and prints "ok" or the error.
func logins(ctx context.Context) {
	authority, err := os.ReadFile(os.Args[3])
	fail(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	var attempts []struct{ Mechanism, User, Secret string }
	fail(json.Unmarshal([]byte(os.Args[4]), &attempts))
	results := []string{}
	for _, attempt := range attempts {
		mechanism := map[string]sasl.Mechanism{
			"PLAIN":         plain.Auth{User: attempt.User, Pass: attempt.Secret}.AsMechanism(),
			"SCRAM-SHA-256": scram.Auth{User: attempt.User, Pass: attempt.Secret}.AsSha256Mechanism(),
			"SCRAM-SHA-512": scram.Auth{User: attempt.User, Pass: attempt.Secret}.AsSha512Mechanism(),
			"OAUTHBEARER":   oauth.Auth{Token: attempt.Secret}.AsMechanism(),
		}[attempt.Mechanism]
		client := newClient(kgo.DialTLSConfig(&tls.Config{RootCAs: roots}), kgo.SASL(mechanism))
		if err := client.Ping(ctx); err != nil {
			results = append(results, err.Error())
		} else {
			results = append(results, "ok")
		}
		client.Close()
	}
	print(results)
}
