package ottlatest

import (
	"errors"
	"os"
	"syscall"
	"time"
)

const (
	sharingViolation = syscall.Errno(32)
	lockPollInterval = 20 * time.Millisecond
	// Windows denies access to a file while its deletion is pending.
	lockDenialsMax = 50
)

// lockFile waits until no other process has the file open. Windows closes it if this process dies.
func lockFile(path string) (unlock func(), err error) {
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	for denials := 0; ; time.Sleep(lockPollInterval) {
		handle, err := syscall.CreateFile(name, syscall.GENERIC_WRITE, 0, nil, syscall.OPEN_ALWAYS, syscall.FILE_ATTRIBUTE_NORMAL, 0)
		switch {
		case err == nil:
			return func() {
				_ = syscall.CloseHandle(handle)
				// This fails if the next process already has the file open.
				_ = os.Remove(path)
			}, nil
		case errors.Is(err, sharingViolation):
			denials = 0
		case errors.Is(err, syscall.ERROR_ACCESS_DENIED) && denials < lockDenialsMax:
			denials++
		default:
			return nil, err
		}
	}
}
