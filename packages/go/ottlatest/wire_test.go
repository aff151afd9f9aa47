package ottlatest

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"testing"
	"time"
)

// The module has no dependencies, so its tests write the few Kafka requests that they need. The example project has a real
// client.

const (
	metadataKey           = 3
	offsetCommitKey       = 8
	findCoordinatorKey    = 10
	saslHandshakeKey      = 17
	apiVersionsKey        = 18
	initProducerIDKey     = 22
	addPartitionsToTxnKey = 24
	saslAuthenticateKey   = 36
)

func dial(t *testing.T, address string) net.Conn {
	connection := must(net.Dial("tcp", address))
	t.Cleanup(func() { connection.Close() })
	return connection
}

func kafkaString(text string) []byte {
	return append(binary.BigEndian.AppendUint16(nil, uint16(len(text))), text...)
}

func kafkaBytes(content []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(content))), content...)
}

func sendRequest(connection net.Conn, key, version byte, body []byte) {
	header := append([]byte{0, key, 0, version, 0, 0, 0, 1}, kafkaString("probe")...)
	must(connection.Write(kafkaBytes(append(header, body...))))
}

// readResponse returns what follows the correlation ID.
func readResponse(connection net.Conn) ([]byte, error) {
	if err := connection.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return nil, err
	}
	var size uint32
	if err := binary.Read(connection, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(connection, frame)
	return frame[4:], err
}

// errorCodeOf runs a request whose response starts with an error code.
func errorCodeOf(connection net.Conn, key, version byte, body []byte) int {
	sendRequest(connection, key, version, body)
	return int(binary.BigEndian.Uint16(must(readResponse(connection))))
}

func logIn(connection net.Conn, username, password string) int {
	errorCodeOf(connection, saslHandshakeKey, 1, kafkaString("PLAIN"))
	return errorCodeOf(connection, saslAuthenticateKey, 0, kafkaBytes([]byte("\x00"+username+"\x00"+password)))
}

func requestMetadata(connection net.Conn) {
	sendRequest(connection, metadataKey, 1, []byte{0, 0, 0, 0})
}

// beginTransaction opens a transaction in partition 0 of a topic.
func beginTransaction(t *testing.T, connection net.Conn, id, topic string, timeout time.Duration) {
	call := func(key byte, body ...[]byte) []byte {
		sendRequest(connection, key, 1, append(kafkaString(id), slices.Concat(body...)...))
		// Each of these responses starts with a throttle time.
		return must(readResponse(connection))[4:]
	}
	int32Of := func(value int64) []byte { return binary.BigEndian.AppendUint32(nil, uint32(value)) }
	var producer []byte
	eventually(t, "the transaction coordinator has loaded", func() bool {
		const transactionKeyType = 1
		call(findCoordinatorKey, []byte{transactionKeyType})
		response := call(initProducerIDKey, int32Of(timeout.Milliseconds()))
		producer = response[2:]
		return binary.BigEndian.Uint16(response) == 0
	})
	response := call(addPartitionsToTxnKey, producer, int32Of(1), kafkaString(topic), int32Of(1), int32Of(0))
	equal(t, binary.BigEndian.Uint16(response[len(response)-2:]), 0)
}
