package ottlatest

import (
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"
)

// The module has no dependencies, so its tests write the few Kafka requests that they need. The example project has a real
// client.

const (
	metadataKey         = 3
	saslHandshakeKey    = 17
	apiVersionsKey      = 18
	saslAuthenticateKey = 36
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
