// The programs of kafka-go and sarama. libraries.ts describes the input and the output.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

type program struct {
	address, topic string
	retries        int
	closers        []func() error
}

type steps map[string]func() error

var errNoPartitions = errors.New("no partitions")

func (p *program) call(action func() error) error {
	err := action()
	for left := p.retries; err != nil && left > 0; left-- {
		time.Sleep(250 * time.Millisecond)
		err = action()
	}
	return err
}

func run(words []string) {
	retries, _ := strconv.Atoi(words[2])
	p := &program{address: words[0], topic: words[1], retries: retries}
	library := map[string]func(*program) steps{"kafka-go": kafkaGoSteps, "sarama": saramaSteps}[os.Args[1]](p)
	outcome := "ok"
	for _, step := range words[3:] {
		if err := library[step](); err != nil {
			outcome = fmt.Sprintf("%s: %v", step, err)
			break
		}
	}
	fmt.Printf("%s\t%s\n", p.topic, outcome)
	for _, closer := range p.closers {
		closer()
	}
}

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		go run(strings.Fields(input.Text()))
	}
}
