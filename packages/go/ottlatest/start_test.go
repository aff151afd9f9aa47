package ottlatest

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestParallelStartsAreIndependent(t *testing.T) {
	t.Setenv("OTTLA_CACHE_DIR", filepath.Join(t.TempDir(), "new cache"))
	for _, name := range []string{"a", "b", "c"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kafka := Start(t, Topic("orders", 3))
			kafka.Produce("orders", NewRecord{Value: name})
			equal(t, texts(kafka.Records("orders")), []string{name})
		})
	}
}

func TestABrokerListensOnBothLoopbackAddresses(t *testing.T) {
	t.Parallel()
	probe, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skip("This machine lacks ::1.")
	}
	probe.Close()
	host, port, _ := net.SplitHostPort(Start(t).BootstrapServers())
	equal(t, host, "127.0.0.1")
	must(net.Dial("tcp", net.JoinHostPort("::1", port))).Close()
}

func TestCleanupStopsTheBroker(t *testing.T) {
	var broker *Broker
	t.Run("user", func(t *testing.T) {
		broker = Start(t, MetricsPort(0), Host("127.0.0.1"), Config("num.partitions", 4), Topic("orders", 0)).Broker()
		equal(t, must(broker.Topic(ctx, "orders")).PartitionCount, 4)
		equal(t, must(broker.Info(ctx)).ClusterID, broker.ClusterID())
		equal(t, broker.TLSConfig(), nil)
		response := must(newHTTPClient(nil).Get(fmt.Sprintf("http://127.0.0.1:%d/readyz", broker.MetricsPort())))
		defer response.Body.Close()
		equal(t, response.StatusCode, http.StatusOK)
	})
	equal(t, broker.process.command.ProcessState.Success(), true)
	failsWith(t, errorOf(broker.Groups(ctx)), CodeNotRunning)
	equal(t, broker.Stop(), nil)
}

func TestTLSUsersAndACLs(t *testing.T) {
	t.Parallel()
	const password = `a "secret", with spaces`
	kafka := Start(t, TLS(), User("alice", password), User("bob", "other"), ACL(), Topic("orders", 1))
	settings := kafka.ClientSettings()
	equal(t, []string{settings.SecurityProtocol, settings.Username, settings.Password}, []string{"SASL_SSL", "alice", password})
	contains(t, string(must(os.ReadFile(settings.CAFile))), "BEGIN CERTIFICATE")

	const authenticationFailed = 58
	for attempt, code := range map[string]int{password: 0, "wrong": authenticationFailed} {
		connection := must(tls.Dial("tcp", kafka.BootstrapServers(), kafka.TLSConfig()))
		equal(t, logIn(connection, "alice", attempt), code)
		connection.Close()
	}

	client := http.Client{Transport: &http.Transport{TLSClientConfig: kafka.TLSConfig(), DisableKeepAlives: true}}
	asBob := must(http.NewRequest(http.MethodGet, kafka.HTTPURL()+"/api/v1/topics/orders/records", nil))
	asBob.SetBasicAuth("bob", "other")
	response := must(client.Do(asBob))
	defer response.Body.Close()
	equal(t, response.StatusCode, http.StatusForbidden)
	equal(t, len(kafka.Produce("orders", NewRecord{Value: "needs no login"})), 1)
}

func TestStartFromASnapshot(t *testing.T) {
	kafka := useShared(t)
	kafka.Produce("orders", NewRecord{Key: "a", Value: []byte{0xff}})
	original := kafka.Records("orders")
	snapshot := kafka.Snapshot()
	exported := kafka.ExportSnapshot(snapshot)
	kafka.DeleteSnapshot(snapshot)
	equal(t, Start(t, From(exported)).Records("orders"), original)

	// The second start finds the data of the first.
	file, data := filepath.Join(t.TempDir(), "my snapshot.json"), filepath.Join(t.TempDir(), "my data")
	equal(t, os.WriteFile(file, must(json.Marshal(exported)), 0o600), nil)
	equal(t, Start(t, FromFile(file), DataDir(data), ReleaseVersion("4.3")).Broker().Stop(), nil)
	equal(t, Start(t, DataDir(data)).Records("orders"), original)
}

func TestEmulate(t *testing.T) {
	t.Parallel()
	equal(t, *must(Start(t, Emulate("3.9.1")).Broker().Cluster(ctx)).EmulatedRelease, "3.9")
	failsWith(t, errorOf(Launch(ctx, Emulate(""))), CodeInvalidOption, "emulate")
}

func TestClusterFailover(t *testing.T) {
	t.Parallel()
	cluster := Start(t, Brokers(3), WaitTimeout(2*time.Minute), Topic("orders", 1, Replicas(3), Seed(NewRecord{Value: "seed"}))).Broker()
	equal(t, len(cluster.Addrs()), 3)
	failsWith(t, cluster.Kill(ctx, 9), CodeNoSuchBroker)

	t.Run("a killed leader is replaced", func(t *testing.T) {
		kafka := cluster.Use(t)
		leader := kafka.LeaderOf("orders", 0)
		kafka.Kill(leader)
		if kafka.LeaderOf("orders", 0) == leader {
			t.Fatal("the killed broker still leads")
		}
		kafka.Produce("orders", NewRecord{Value: "after"})
		equal(t, texts(kafka.Records("orders")), []string{"seed", "after"})
		equal(t, kafka.Cluster().Brokers[leader-1].LocalState, "down")
	})
	t.Run("brokers are paused and isolated", func(t *testing.T) {
		kafka := cluster.Use(t)
		kafka.Pause(1)
		equal(t, kafka.Cluster().Brokers[0].LocalState, "paused")
		kafka.Heal(1)
		kafka.Isolate(2)
		equal(t, kafka.Cluster().Brokers[1].LocalState, "isolated")
		kafka.Kill(3)
	})
	t.Run("all brokers are killed", func(t *testing.T) {
		kafka := cluster.Use(t)
		for _, node := range cluster.Nodes() {
			kafka.Kill(node.NodeID)
		}
	})
	t.Run("the next test gets a whole cluster", func(t *testing.T) {
		kafka := cluster.Use(t)
		equal(t, texts(kafka.Records("orders")), []string{"seed"})
		for _, node := range cluster.Nodes() {
			equal(t, errorCodeOf(dial(t, node.Address), apiVersionsKey, 0, nil), 0)
		}
	})
	// The cleanup must stop a cluster in any state.
	equal(t, cluster.Pause(ctx, 1), nil)
	equal(t, cluster.Isolate(ctx, 2), nil)
}

func TestAFailedStartHasTheBrokersCode(t *testing.T) {
	t.Parallel()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	port := listener.Addr().(*net.TCPAddr).Port
	failure := failsWith(t, errorOf(Launch(ctx, Port(port), LogLevel("debug"))), CodePortInUse, fmt.Sprint(port))
	contains(t, failure.Error(), "The last lines of the log:")
	failsWith(t, errorOf(Launch(ctx, Config("num.partitons", 3))), CodeInvalidConfig, "num.partitions")
	failsWith(t, errorOf(Launch(ctx, Brokers(0))), CodeInvalidOption, "brokers")
	failsWith(t, errorOf(Launch(ctx, Config("num.partitions", []int{3}))), CodeInvalidOption, "[]int")
}

func TestTheApplicationsEnvironmentIsIgnored(t *testing.T) {
	proxy := must(net.Listen("tcp", "127.0.0.1:0"))
	defer proxy.Close()
	var proxied atomic.Bool
	go func() {
		if connection, err := proxy.Accept(); err == nil {
			proxied.Store(true)
			connection.Close()
			proxy.Close()
		}
	}()
	for _, name := range []string{"HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"} {
		t.Setenv(name, "http://"+proxy.Addr().String())
		t.Setenv(strings.ToLower(name), "http://"+proxy.Addr().String())
	}
	t.Setenv("NO_PROXY", "")
	t.Setenv("no_proxy", "")
	t.Setenv("NODE_OPTIONS", "--require=./missing-module.js")
	t.Setenv("KAFKA_COMPRESSION_TYPE", "none")
	t.Setenv("KAFKA_NUM_PARTITIONS", "7")
	// HTTP mocking libraries replace the default transport.
	original := http.DefaultTransport
	defer func() { http.DefaultTransport = original }()
	http.DefaultTransport = roundTripper(func(*http.Request) (*http.Response, error) { return nil, os.ErrInvalid })

	equal(t, Start(t).CreateTopic("orders", 0).PartitionCount, 1)
	equal(t, proxied.Load(), false)
}

func TestAMissingCommandSaysHowToGetOne(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv("OTTLA_BINARY", "")
	t.Setenv("OTTLA_CACHE_DIR", t.TempDir())
	failsWith(t, errorOf(Launch(ctx)), CodeStartFailed, "no ottla command on the PATH", installCommand)
	t.Setenv("OTTLA_BINARY", "bin/ottla")
	failsWith(t, errorOf(Launch(ctx)), CodeStartFailed, "OTTLA_BINARY", "bin/ottla", "absolute path")
	failsWith(t, errorOf(Launch(ctx, Binary(t.TempDir()))), CodeStartFailed, "The Binary option")
}

func TestAFailedTestLogsTheEvents(t *testing.T) {
	if isChild() {
		kafka := Start(t)
		kafka.CreateTopic("small", 1, TopicConfig("max.message.bytes", 100))
		kafka.Produce("small", NewRecord{Value: strings.Repeat("x", 200)})
		return
	}
	t.Parallel()
	output, err := asChild(t).CombinedOutput()
	equal(t, err != nil, true)
	contains(t, string(output), "start_test.go:", "max.message.bytes", "Ottla's report:", "topic-created: ")
	equal(t, strings.Contains(string(output), "kafka.go:"), false)
}

// namedTest is another test, whose fatal error is recorded.
type namedTest struct {
	testing.TB
	name string
}

func (n namedTest) Name() string { return n.name }

func (namedTest) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

func TestUseResetsAndRefusesAConcurrentTest(t *testing.T) {
	shared.Use(t).Produce("prices", NewRecord{Value: 5})
	t.Run("without a reset", func(t *testing.T) {
		equal(t, texts(shared.For(t).Records("prices")), []string{"4", "5"})
	})
	t.Run("with a reset", func(t *testing.T) {
		equal(t, texts(shared.Use(t).Records("prices")), []string{"4"})
	})
	defer func() { contains(t, fmt.Sprint(recover()), "in use by "+t.Name(), "ottlatest.Start") }()
	shared.Use(namedTest{t, t.Name() + "2"})
}
