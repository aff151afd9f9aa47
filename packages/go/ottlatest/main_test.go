package ottlatest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"reflect"
	"strings"
	"testing"
	"time"
)

var (
	ctx    = context.Background()
	shared *Broker
)

// childVariable is set when a test runs another test of this binary in a process of its own.
const childVariable = "OTTLATEST_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) == "" {
		var err error
		shared, err = Launch(ctx, Topic("orders", 3), Topic("prices", 1, Seed(NewRecord{Key: "tea", Value: 4})))
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		defer shared.Stop()
	}
	m.Run()
}

// useShared also deletes the topics of earlier tests.
func useShared(t *testing.T) *Kafka {
	t.Helper()
	return shared.UseWith(t, ResetOptions{DeleteTopics: true})
}

// asChild returns a command that runs the calling test again, with childVariable set.
func asChild(t *testing.T) *exec.Cmd {
	command := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	command.Env = append(os.Environ(), childVariable+"=1")
	return command
}

func isChild() bool { return os.Getenv(childVariable) != "" }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got  %#v\nwant %#v", got, want)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q is missing from:\n%s", part, text)
		}
	}
}

func failsWith(t *testing.T, err error, code Code, parts ...string) *Error {
	t.Helper()
	var failure *Error
	if !errors.As(err, &failure) || failure.Code != code {
		t.Fatalf("got the error %v, want one with the code %s", err, code)
	}
	contains(t, err.Error(), parts...)
	return failure
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func texts(records []Record) []string {
	values := []string{}
	for _, record := range records {
		values = append(values, record.Text())
	}
	return values
}
