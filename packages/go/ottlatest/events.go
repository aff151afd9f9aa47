package ottlatest

import "fmt"

// String returns the event as one line of a log.
func (e Event) String() string {
	line := fmt.Sprintf("%s broker %d %s: %s", e.Time.Format("15:04:05.000"), e.NodeID, e.Kind, e.Message)
	if e.Count > 1 {
		line += fmt.Sprintf(" (%d times)", e.Count)
	}
	return line
}
