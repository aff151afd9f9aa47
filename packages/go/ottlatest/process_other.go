//go:build !unix

package ottlatest

import (
	"os"
	"os/exec"
)

func useOwnProcessGroup(*exec.Cmd) {}

// killProcessGroup ends only the command itself. A broker behind a wrapper script stops because its standard input is closed.
func killProcessGroup(leader *os.Process) { _ = leader.Kill() }
