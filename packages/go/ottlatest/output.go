package ottlatest

import (
	"bytes"
	"io"
	"strings"
	"sync"
)

const (
	tailLinesMax = 30
	tailBytesMax = 16 << 10
	// The ready line of the largest cluster is far shorter.
	lineBytesMax = 1 << 20
)

// logTail keeps the end of a process's output for error messages.
type logTail struct {
	mutex sync.Mutex
	data  []byte
	copy  io.Writer
}

func (l *logTail) Write(data []byte) (int, error) {
	if l.copy != nil {
		// An error would stop the draining of the pipe, and so block the broker.
		_, _ = l.copy.Write(data)
	}
	l.keep(data)
	return len(data), nil
}

func (l *logTail) keep(data []byte) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.data = append(l.data, data...)
	l.data = l.data[max(0, len(l.data)-tailBytesMax):]
}

func (l *logTail) String() string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	lines := strings.Split(strings.TrimSpace(strings.ToValidUTF8(string(l.data), "")), "\n")
	return strings.Join(lines[max(0, len(lines)-tailLinesMax):], "\n")
}

// lineWriter passes each line, with its line feed, to a function. It splits a line that exceeds the limit.
type lineWriter struct {
	pending []byte
	onLine  func(line []byte)
}

func (w *lineWriter) Write(data []byte) (int, error) {
	for _, part := range bytes.SplitAfter(data, []byte("\n")) {
		w.pending = append(w.pending, part...)
		if bytes.HasSuffix(part, []byte("\n")) || len(w.pending) > lineBytesMax {
			w.flush()
		}
	}
	return len(data), nil
}

func (w *lineWriter) flush() {
	w.onLine(w.pending)
	w.pending = nil
}
