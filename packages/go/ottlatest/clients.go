package ottlatest

import (
	"context"
	"encoding/json"
	"time"
)

// ConnectedClient stands for the open connections that agree in client ID, library, principal, address and listener.
type ConnectedClient struct {
	ClientID string `json:"clientId"`
	// SoftwareName and SoftwareVersion are empty if the client does not report its library.
	SoftwareName    string `json:"softwareName"`
	SoftwareVersion string `json:"softwareVersion"`
	Principal       string `json:"principal"`
	Address         string `json:"address"`
	Listener        string `json:"listener"`
	NodeIDs         []int  `json:"nodeIds"`
	Connections     int    `json:"connections"`
	// ConnectedTime is when the oldest open connection was made.
	ConnectedTime  time.Time `json:"-"`
	LastActiveTime time.Time `json:"-"`
}

// UnmarshalJSON reads the form of the HTTP API.
func (c *ConnectedClient) UnmarshalJSON(data []byte) error {
	type fields ConnectedClient
	decoded := struct {
		*fields
		ConnectedTime  int64 `json:"connectedTime"`
		LastActiveTime int64 `json:"lastActiveTime"`
	}{fields: (*fields)(c)}
	err := json.Unmarshal(data, &decoded)
	c.ConnectedTime, c.LastActiveTime = timeOf(decoded.ConnectedTime), timeOf(decoded.LastActiveTime)
	return err
}

// ClientList holds the connected Kafka clients.
type ClientList struct {
	Clients []ConnectedClient `json:"clients"`
	// Truncated is true if there are more than 1,000 clients. The list then has the most recently active ones.
	Truncated bool `json:"truncated"`
	// Unreachable lists the brokers that did not respond.
	Unreachable []int `json:"unreachable"`
}

// Clients lists the Kafka clients that are connected to any broker.
func (b *Broker) Clients(ctx context.Context) (ClientList, error) {
	return fetch[ClientList](ctx, b, get("clients"))
}
