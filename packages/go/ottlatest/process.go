package ottlatest

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// launcherProtocol is the version of the contract in docs/reference/launchers.md.
const launcherProtocol = 1

const stopTimeout = time.Minute

// startLine is what ottla --managed prints when it serves or has failed.
type startLine struct {
	Event    string `json:"event"`
	Protocol int    `json:"protocol"`
	Version  string `json:"version"`
	Code     Code   `json:"code"`
	Message  string `json:"message"`
	raw      []byte
}

// process is a running ottla --managed. It stops when its standard input closes, which also happens if this process dies.
type process struct {
	command *exec.Cmd
	stdin   io.WriteCloser
	log     *logTail
	started chan startLine
	// exited is closed when the process has ended and its output has been read.
	exited  chan struct{}
	dataDir *string
}

func startProcess(path string, options launchOptions) (*process, error) {
	for attempt := 1; ; attempt++ {
		p, err := spawn(path, options)
		if err == nil {
			return p, nil
		}
		// A file that was just written is busy while a concurrently forked child still has the writer's descriptor.
		if !errors.Is(err, syscall.ETXTBSY) || attempt == 50 {
			return nil, newError(CodeStartFailed, err, "Cannot run %s (%v). %s", path, err, installAdvice)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func spawn(path string, options launchOptions) (*process, error) {
	args := []string{"--managed", "--options", "-"}
	if options.logLevel != "" {
		args = append(args, "--log-level", options.logLevel)
	}
	p := &process{
		command: exec.Command(path, args...),
		log:     &logTail{copy: options.logWriter},
		started: make(chan startLine, 1),
		exited:  make(chan struct{}),
		dataDir: options.broker.DataDir,
	}
	stdout := &lineWriter{onLine: p.handleLine}
	p.command.Env = childEnvironment()
	p.command.Stdout = stdout
	p.command.Stderr = p.log
	// Another child of a wrapper script may keep the pipes open.
	p.command.WaitDelay = 5 * time.Second
	useOwnProcessGroup(p.command)
	var err error
	if p.stdin, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	if err = p.command.Start(); err != nil {
		return nil, err
	}
	go func() {
		// The outcome is in ProcessState.
		_ = p.command.Wait()
		stdout.flush()
		close(p.exited)
	}()
	return p, nil
}

// handleLine treats anything but the start line as log output, because a wrapper script may print lines of its own.
func (p *process) handleLine(text []byte) {
	line := startLine{raw: text}
	if json.Unmarshal(text, &line) != nil || (line.Event != "ready" && line.Event != "failed") {
		p.log.keep(text)
		return
	}
	select {
	case p.started <- line:
	default:
	}
}

// awaitReady sends the options and returns the ready line. After an error, the process has ended.
func (p *process) awaitReady(ctx context.Context, options []byte, timeout time.Duration) ([]byte, error) {
	// The write blocks if the command does not read, and fails if it has exited. The cases below report both.
	go func() { _, _ = p.stdin.Write(append(options, '\n')) }()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	path := p.command.Path
	var line startLine
	select {
	case line = <-p.started:
	case <-p.exited:
		if len(p.started) == 0 {
			const format = "%s ended (%v) before it was ready. Unless its log names another cause, it is not Ottla. %s"
			return nil, newError(CodeStartFailed, nil, format, path, p.command.ProcessState, installAdvice).withLog(p.log)
		}
		line = <-p.started
	case <-timer.C:
		p.kill()
		const format = "%s was not ready within %v. Check that it is Ottla, or raise the StartTimeout option."
		return nil, newError(CodeTimeout, nil, format, path, timeout).withLog(p.log)
	case <-ctx.Done():
		p.kill()
		return nil, contextError(ctx, "The start of "+path).withLog(p.log)
	}
	if line.Event == "failed" {
		// The process exits by itself, after it has released its ports and finished its log.
		_ = p.stop()
		return nil, newError(line.Code, nil, "%s", line.Message).withLog(p.log)
	}
	if line.Protocol != launcherProtocol {
		_ = p.stop()
		const format = "%s is Ottla %s with launcher protocol %d, but this module needs protocol %d. Use the command and the module of the same release."
		return nil, newError(CodeStartFailed, nil, format, path, line.Version, line.Protocol, launcherProtocol)
	}
	return line.raw, nil
}

// stop returns when the process has ended. It reports any end other than a clean shutdown.
func (p *process) stop() error {
	_ = p.stdin.Close()
	if !p.exitsWithin(stopTimeout) {
		p.kill()
		return newError(CodeTimeout, nil, "Ottla did not stop within %v, and was killed.", stopTimeout).withLog(p.log)
	}
	if state := p.command.ProcessState; state == nil || !(state.Success() || p.endedWithoutData()) {
		return p.exitError()
	}
	return nil
}

// endedWithoutData reports whether the broker has ended because its directory was deleted. That must not fail a test,
// whose deferred os.RemoveAll runs before its cleanup functions.
func (p *process) endedWithoutData() bool {
	if p.dataDir == nil || p.command.ProcessState.ExitCode() != 1 {
		return false
	}
	_, err := os.Stat(*p.dataDir)
	return errors.Is(err, os.ErrNotExist)
}

func (p *process) kill() {
	_ = p.stdin.Close()
	select {
	case <-p.exited:
	default:
		killProcessGroup(p.command.Process)
		<-p.exited
	}
}

func (p *process) exitsWithin(timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-p.exited:
		return true
	case <-timer.C:
		return false
	}
}

// exitError must be called only after the process has exited.
func (p *process) exitError() *Error {
	return newError(CodeNotRunning, nil, "Ottla has ended (%v).", p.command.ProcessState).withLog(p.log)
}
