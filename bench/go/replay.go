// The replay server shows how fast the client can go when the server does almost nothing. It stands in front of a real
// broker, and responds to Produce and Fetch requests with responses that it has recorded from that broker.
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// A request begins with its size, API key, version and correlation id. A response begins with its size and that id.
	requestHeadBytes  = 12
	responseHeadBytes = 8
	readBufferBytes   = 2 * batchBytes
)

// recordedFetches maps a Fetch request, without its head, to its response. Given the same responses, a second consumer
// sends the same bytes as the first, including the id and the epochs of its fetch session.
var recordedFetches sync.Map

// serveReplay reports its address and serves until the process is killed.
func serveReplay() any {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	report(map[string]string{"bootstrap": listener.Addr().String()})
	for {
		client, err := listener.Accept()
		check(err)
		go replayTo(client)
	}
}

// replayTo serves one connection until either side closes it.
func replayTo(client net.Conn) {
	defer client.Close()
	broker, err := net.Dial("tcp", *bootstrap)
	check(err)
	defer broker.Close()

	// A producer writes to one partition, so the first acknowledgement fits all later requests of its connection.
	var acknowledgement []byte
	requests := bufio.NewReaderSize(client, readBufferBytes)
	head := make([]byte, requestHeadBytes)
	respond := func(body []byte) error {
		size := binary.BigEndian.AppendUint32(nil, uint32(len(body)+responseHeadBytes-4))
		_, err := (&net.Buffers{size, head[8:], body}).WriteTo(client)
		return err
	}
	for {
		if _, err := io.ReadFull(requests, head); err != nil {
			return
		}
		key, version := kmsg.Key(binary.BigEndian.Uint16(head[4:])), int16(binary.BigEndian.Uint16(head[6:]))
		restBytes := int(binary.BigEndian.Uint32(head)) + 4 - requestHeadBytes

		if key == kmsg.Produce && acknowledgement != nil {
			if _, err := requests.Discard(restBytes); err != nil || respond(acknowledgement) != nil {
				return
			}
			continue
		}

		rest := make([]byte, restBytes)
		if _, err := io.ReadFull(requests, rest); err != nil {
			return
		}
		if recorded, found := recordedFetches.Load(string(rest)); found && key == kmsg.Fetch {
			if respond(recorded.([]byte)) != nil {
				return
			}
			continue
		}

		body, err := forward(broker, head, rest)
		if err != nil {
			return
		}
		switch key {
		case kmsg.Produce:
			response := &kmsg.ProduceResponse{Version: version}
			decode(response, body)
			if response.Topics[0].Partitions[0].ErrorCode == 0 {
				acknowledgement = body
				reportRecording(key)
			}
		case kmsg.Fetch:
			// A consumer also fetches past the end of the log before it exits. That is not part of the workload.
			response := &kmsg.FetchResponse{Version: version}
			decode(response, body)
			if len(response.Topics) > 0 && len(response.Topics[0].Partitions[0].RecordBatches) > 0 {
				recordedFetches.Store(string(rest), body)
				reportRecording(key)
			}
		case kmsg.Metadata:
			body = withPort(body, version, client.LocalAddr().(*net.TCPAddr).Port)
		case kmsg.DeleteTopics:
			recordedFetches.Clear()
		}
		if respond(body) != nil {
			return
		}
	}
}

// reportRecording lets the benchmark check that no measured records pass through the broker.
func reportRecording(key kmsg.Key) {
	report(map[string]string{"recorded": key.Name()})
}

// forward sends a request to the broker, and returns the response without its head.
func forward(broker net.Conn, head, rest []byte) ([]byte, error) {
	if _, err := (&net.Buffers{head, rest}).WriteTo(broker); err != nil {
		return nil, err
	}
	responseHead := make([]byte, responseHeadBytes)
	if _, err := io.ReadFull(broker, responseHead); err != nil {
		return nil, err
	}
	body := make([]byte, binary.BigEndian.Uint32(responseHead)+4-responseHeadBytes)
	_, err := io.ReadFull(broker, body)
	return body, err
}

// decode skips the byte that ends a flexible response header, which is an empty list of tagged fields.
func decode(response kmsg.Response, body []byte) {
	if !response.IsFlexible() {
		check(fmt.Errorf("%T version %d is too old for the replay server", response, response.GetVersion()))
	}
	check(response.ReadFrom(body[1:]))
}

// withPort changes the broker's port in a Metadata response, so that the client keeps using the replay server.
func withPort(body []byte, version int16, port int) []byte {
	response := &kmsg.MetadataResponse{Version: version}
	decode(response, body)
	response.Brokers[0].Port = int32(port)
	return response.AppendTo([]byte{0})
}
