package ottlatest

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func secureProject(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "ottla.yaml")
	const text = "brokers: 3\ntls: true\nusers: [{username: alice, password: secret}]\n"
	equal(t, os.WriteFile(path, []byte(text), 0o600), nil)
	return path
}

func TestConnectToAProject(t *testing.T) {
	broker := Start(t, Project(secureProject(t))).Broker()
	equal(t, len(broker.Nodes()), 3)
	equal(t, broker.ClientSettings().Password, "secret")
	options := ConnectOptions{Bootstrap: broker.BootstrapServers(), TLS: broker.TLSConfig()}
	failsWith(t, errorOf(Connect(ctx, options)), CodeNotAuthenticated)
	options.Username, options.Password = "alice", "secret"
	equal(t, must(Connect(ctx, options)).Stop(), nil)
	remote := must(Connect(ctx, options))
	equal(t, remote.Nodes(), broker.Nodes())
	equal(t, remote.ClientSettings().SecurityProtocol, "SASL_SSL")
	failsWith(t, errorOf(Connect(ctx, ConnectOptions{Bootstrap: broker.HTTPURL()})), CodeUnreachable, "certificate")
}

func TestConnectWithoutAnAddress(t *testing.T) {
	t.Setenv("OTTLA_BOOTSTRAP", "")
	failsWith(t, errorOf(Connect(ctx, ConnectOptions{})), CodeInvalidArgument, "ottla run")
	t.Setenv("OTTLA_BOOTSTRAP", shared.BootstrapServers())
	t.Setenv("OTTLA_BROKER_INFO", `{"bootstrapServers": "other"}`)
	equal(t, must(Connect(ctx, ConnectOptions{})).ClusterID(), shared.ClusterID())
}

func TestConnectInsideRun(t *testing.T) {
	if isChild() {
		equal(t, must(Connect(ctx, ConnectOptions{})).ClientSettings().Password, "secret")
		equal(t, os.Getenv("NODE_OPTIONS"), "--no-warnings")
		return
	}
	t.Setenv("NODE_OPTIONS", "--no-warnings")
	child := asChild(t)
	command := exec.Command(must(findBinary("")), append([]string{"run", "--project", secureProject(t), "--"}, child.Args...)...)
	command.Env = child.Env
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
}

func TestUseWaitsForAnotherProcess(t *testing.T) {
	if isChild() {
		broker := must(Connect(ctx, ConnectOptions{}))
		must(os.Stdout.WriteString("connected\n"))
		broker.Use(t)
		return
	}
	broker := Start(t, Topic("orders", 1)).Broker()
	t.Setenv("OTTLA_BOOTSTRAP", broker.BootstrapServers())
	child := asChild(t)
	output := must(child.StdoutPipe())
	t.Run("holder", func(t *testing.T) {
		kafka := must(Connect(ctx, ConnectOptions{})).Use(t)
		t.Run("another connection", func(t *testing.T) { must(Connect(ctx, ConnectOptions{})).Use(t) })
		kafka.Produce("orders", NewRecord{Value: "kept"})
		equal(t, child.Start(), nil)
		equal(t, must(bufio.NewReader(output).ReadString('\n')), "connected\n")
		time.Sleep(time.Second)
		equal(t, len(kafka.Records("orders")), 1)
	})
	equal(t, child.Wait(), nil)
	equal(t, len(broker.For(t).Records("orders")), 0)
}
