// Starts a kafka-go reader with default settings for each line of standard input. The arguments are an address and the
// name of the topic and the group.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"

	"github.com/segmentio/kafka-go"
)

func read(address, name string) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{address}, GroupID: name, Topic: name})
	for {
		message, err := reader.ReadMessage(context.Background())
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(string(message.Value))
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		go read(os.Args[1], os.Args[2])
	}
}
