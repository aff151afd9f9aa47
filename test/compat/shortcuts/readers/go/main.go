// The readers of kafka-go, sarama and franz-go. ../libraries.ts describes the arguments and the output.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
)

const (
	clientID = "app"
	// loopWait is the fetch wait of a library's own loop.
	loopWait = 3 * time.Second
	// singleWait is the wait of a single fetch, which a record always ends.
	singleWait = 10 * time.Minute
	interval   = 500 * time.Millisecond
	maxBytes   = 1 << 20
)

var (
	ctx      = context.Background()
	errEmpty = errors.New("the fetch returned no record")
)

type reader struct{ address, way, topic string }

func (r reader) print(value []byte) { fmt.Printf("%s:%s %s\n", r.way, r.topic, value) }

// check reports an error, after which the reader does nothing more.
func (r reader) check(err error) {
	if err != nil {
		r.print([]byte("error: " + err.Error()))
		time.Sleep(time.Hour)
	}
}

func main() {
	read := map[string]func(reader){"kafka-go": readKafkaGo, "sarama": readSarama, "franz-go": readFranz}[os.Args[1]]
	for _, name := range os.Args[3:] {
		way, topic, _ := strings.Cut(name, ":")
		go read(reader{os.Args[2], way, topic})
	}
	time.Sleep(time.Hour)
}
