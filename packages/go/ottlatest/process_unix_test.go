//go:build unix

package ottlatest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// script writes a command named ottla into a folder with a space in its name.
func script(t *testing.T, body string) string {
	folder := filepath.Join(t.TempDir(), "my tools")
	equal(t, os.Mkdir(folder, 0o700), nil)
	path := filepath.Join(folder, "ottla")
	equal(t, os.WriteFile(path, []byte("#!/bin/sh\n"+body+"\n"), 0o700), nil)
	return path
}

// wrapper stays between the test and the broker, because it does not use exec.
func wrapper(t *testing.T) string {
	return script(t, fmt.Sprintf("echo 'Using the pinned version'\n'%s' \"$@\"\nexit $?", must(findBinary(""))))
}

// awaitEnd accepts a zombie, because the init process of a container may never reap an orphan.
func awaitEnd(t *testing.T, pid int) {
	t.Helper()
	eventually(t, fmt.Sprint("process ", pid, " has ended"), func() bool {
		if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); err == nil {
			return strings.Contains(string(stat), ") Z ")
		}
		return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH)
	})
}

func TestKillingTheTestBinaryLeavesNoProcess(t *testing.T) {
	if isChild() {
		single, cluster := Start(t).Broker(), Start(t, Brokers(3), Binary(os.Getenv("OTTLATEST_WRAPPER"))).Broker()
		// A process that outlives the test must not inherit the pipes and keep the brokers alive.
		bystander := exec.Command("cat")
		bystander.Stdin = os.Stdin
		equal(t, bystander.Start(), nil)
		fmt.Println(single.PID(), cluster.PID(), cluster.process.command.Process.Pid)
		_ = bystander.Wait()
		return
	}
	t.Parallel()
	input, keepOpen, err := os.Pipe()
	equal(t, err, nil)
	defer input.Close()
	defer keepOpen.Close()
	child := asChild(t)
	child.Env = append(child.Env, "OTTLATEST_WRAPPER="+wrapper(t))
	child.Stdin = input
	output := bufio.NewReader(must(child.StdoutPipe()))
	equal(t, child.Start(), nil)
	line, _ := output.ReadString('\n')
	pids := make([]int, 3)
	if _, err := fmt.Sscan(line, &pids[0], &pids[1], &pids[2]); err != nil {
		t.Fatalf("%s%s", line, must(io.ReadAll(output)))
	}
	equal(t, child.Process.Kill(), nil)
	_ = child.Wait()
	for _, pid := range pids {
		awaitEnd(t, pid)
	}
}

func TestAWrapperScriptOnThePath(t *testing.T) {
	t.Setenv("PATH", filepath.Dir(wrapper(t))+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("OTTLA_BINARY", "")
	t.Setenv("OTTLA_CACHE_DIR", t.TempDir())
	var log strings.Builder
	broker := Start(t, Topic("orders", 1), LogLevel("info"), LogTo(&log)).Broker()
	equal(t, must(broker.Topic(ctx, "orders")).Name, "orders")
	equal(t, broker.PID() == broker.process.command.Process.Pid, false)
	equal(t, broker.Stop(), nil)
	awaitEnd(t, broker.PID())
	contains(t, log.String(), "orders")
}

func TestACrashIsReported(t *testing.T) {
	t.Parallel()
	broker := must(Launch(ctx))
	equal(t, syscall.Kill(broker.PID(), syscall.SIGKILL), nil)
	<-broker.process.exited
	failsWith(t, errorOf(broker.Groups(ctx)), CodeNotRunning, "Ottla has ended")
	failsWith(t, broker.Stop(), CodeNotRunning, "Ottla has ended")
}

func TestADeletedDirectoryDoesNotFailTheStop(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	broker := must(Launch(ctx, DataDir(data)))
	equal(t, os.Rename(data, data+".old"), nil)
	<-broker.process.exited
	equal(t, broker.Stop(), nil)
}

func TestACommandThatIsNotThisOttla(t *testing.T) {
	t.Parallel()
	for name, example := range map[string]struct {
		body  string
		parts []string
	}{
		"unknown flag":   {`echo "error: unknown option '$1'" >&2; exit 2`, []string{"exit status 2", "not Ottla", "unknown option '--managed'"}},
		"silent":         {`exit 0`, []string{"exit status 0", "not Ottla"}},
		"other output":   {`printf '{"event":1}\nno line feed'`, []string{"not Ottla", "no line feed"}},
		"later protocol": {`echo '{"event":"ready","protocol":2,"version":"9.0.0"}'; cat >/dev/null`, []string{"Ottla 9.0.0", "protocol 2", "same release"}},
		"no address":     {`echo '{"event":"ready","protocol":1}'; cat >/dev/null`, []string{"not Ottla's"}},
	} {
		t.Run(name, func(t *testing.T) {
			failsWith(t, errorOf(Launch(ctx, Binary(script(t, example.body)))), CodeStartFailed, example.parts...)
		})
	}
	t.Run("another platform", func(t *testing.T) {
		path := script(t, "")
		equal(t, os.WriteFile(path, []byte{1, 2, 3, 4}, 0o700), nil)
		failsWith(t, errorOf(Launch(ctx, Binary(path))), CodeStartFailed, "Cannot run", "this platform")
	})
	t.Run("a long log", func(t *testing.T) {
		path := script(t, `awk 'BEGIN { for (i = 1; i <= 50000; i++) print "line " i }' >&2`)
		lines := strings.Split(failsWith(t, errorOf(Launch(ctx, Binary(path))), CodeStartFailed).Log, "\n")
		equal(t, len(lines), tailLinesMax)
		equal(t, lines[tailLinesMax-1], "line 50000")
	})
}

type cancelOnWrite context.CancelFunc

func (cancel cancelOnWrite) Write(data []byte) (int, error) {
	cancel()
	return len(data), nil
}

func TestAHungCommandIsKilledWithItsChildren(t *testing.T) {
	t.Parallel()
	hung := Binary(script(t, "sleep 300 &\necho $! >&2\nwait"))
	// The options exceed the pipe's buffer, and the command never reads them.
	large := Topic("orders", 1, Seed(NewRecord{Value: make([]byte, 1<<20)}))
	failsWith(t, errorOf(Launch(ctx, hung, large, StartTimeout(100*time.Millisecond))), CodeTimeout, "StartTimeout")

	canceled, cancel := context.WithCancel(ctx)
	defer cancel()
	err := errorOf(Launch(canceled, hung, LogTo(cancelOnWrite(cancel))))
	equal(t, errors.Is(err, context.Canceled), true)
	awaitEnd(t, must(strconv.Atoi(failsWith(t, err, CodeRequestFailed).Log)))
}
