//go:build unix

package ottlatest

import (
	"os"
	"os/exec"
	"syscall"
)

// useOwnProcessGroup lets a kill reach the children of a wrapper script too.
func useOwnProcessGroup(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}

func killProcessGroup(leader *os.Process) {
	_ = syscall.Kill(-leader.Pid, syscall.SIGKILL)
	// The leader may have moved to another group.
	_ = leader.Kill()
}
