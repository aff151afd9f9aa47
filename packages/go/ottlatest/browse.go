package ottlatest

import (
	"context"
	"encoding/json"
	"time"
)

// BrowsedRecord is a preview of a record. If it is Truncated, [Broker.RecordAt] returns the rest.
type BrowsedRecord struct {
	RecordAddress
	Timestamp   time.Time       `json:"-"`
	Key         *Content        `json:"key"`
	Value       *Content        `json:"value"`
	Headers     []BrowsedHeader `json:"headers"`
	HeaderCount int             `json:"headerCount"`
	Size        int             `json:"size"`
	Truncated   bool            `json:"truncated"`
	// Transaction is "aborted" or "open" if the record's transaction has not committed, and empty otherwise.
	Transaction string `json:"transaction"`
	// Match is the first match of a search in the value, or else in the key, or else in the headers.
	Match *SearchMatch `json:"match"`
	// Columns holds the start of each requested column: a string as it is, anything else as JSON, and nil for a failure.
	Columns []*string `json:"columns"`
}

// UnmarshalJSON reads the form of the HTTP API.
func (r *BrowsedRecord) UnmarshalJSON(data []byte) error {
	type fields BrowsedRecord
	decoded := struct {
		*fields
		Rounded float64 `json:"timestamp"`
		Exact   *int64  `json:"exactTimestamp,string"`
	}{fields: (*fields)(r)}
	err := json.Unmarshal(data, &decoded)
	r.Timestamp = roundedTimeOf(decoded.Rounded)
	if decoded.Exact != nil {
		r.Timestamp = timeOf(*decoded.Exact)
	}
	return err
}

// PageOptions selects a page of records. Pages run from the end of the topic, or from Cursor, Offset or Timestamp, toward
// older records, unless OldestFirst is set.
type PageOptions struct {
	Partition *int `json:"partition,omitempty"`
	// Search is text that the key, the value or a header must contain, in upper or lower case.
	Search string `json:"search,omitempty"`
	// Limit defaults to 50, and is at most 500.
	Limit int `json:"limit,omitempty"`
	// Cursor comes from the previous page, whose Partition, Search, Filter and order must be repeated.
	Cursor    string    `json:"cursor,omitempty"`
	Offset    *int64    `json:"offset,omitempty"`
	Timestamp time.Time `json:"-"`
	// Decode decodes the keys and values that name a registered schema. Search then also matches their decoded text.
	Decode bool `json:"decode,omitempty"`
	// Filter is an expression that a record must match, such as value.total > 10.
	Filter string `json:"filter,omitempty"`
	// OldestFirst makes the pages run from the start of the topic, or from Offset or Timestamp, toward newer records.
	OldestFirst bool `json:"-"`
	// Columns holds up to 10 expressions, such as value.total, to evaluate for each record. An export has none.
	Columns []string `json:"columns,omitempty"`
	// FormatTimes, with Decode, shows Avro's dates and times as ISO 8601 text. Filter, Search and exports keep the numbers.
	FormatTimes bool `json:"formatTimes,omitempty"`
}

// ExportOptions selects a page of records to export.
type ExportOptions struct {
	PageOptions
	// Base64 gives every line the same shape, with all keys and values in base64.
	Base64 bool
}

type pageJSON struct {
	PageOptions
	Timestamp *int64 `json:"timestamp,omitempty"`
	Encoding  string `json:"encoding,omitempty"`
	Order     string `json:"order,omitempty"`
}

func (o PageOptions) body() pageJSON {
	body := pageJSON{PageOptions: o, Timestamp: epochMs(o.Timestamp)}
	if o.OldestFirst {
		body.Order = "oldest"
	}
	return body
}

// BrowseRecords pages through a topic, or searches it.
func (b *Broker) BrowseRecords(ctx context.Context, topic string, options PageOptions) (RecordPage, error) {
	return fetch[RecordPage](ctx, b, post("topics", topic, "browse").withBody(options.body()))
}

// ExportRecords returns a page of records in the format of a seed file.
func (b *Broker) ExportRecords(ctx context.Context, topic string, options ExportOptions) (ExportPage, error) {
	body := options.body()
	body.Columns, body.FormatTimes = nil, false
	if options.Base64 {
		body.Encoding = "base64"
	}
	return fetch[ExportPage](ctx, b, post("topics", topic, "export").withBody(body))
}
