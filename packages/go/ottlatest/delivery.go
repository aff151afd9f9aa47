package ottlatest

import "context"

// Guarantee is what an application promises about its output.
type Guarantee string

const (
	// AtLeastOnce allows repeated records. It is the default.
	AtLeastOnce Guarantee = "at-least-once"
	// ExactlyOnce makes a repeated record a violation too.
	ExactlyOnce Guarantee = "exactly-once"
)

// RecordIdentity says how to identify a record. [ByHeader] and [ByExpression] create one.
type RecordIdentity struct {
	Header     string `json:"header,omitempty"`
	Expression string `json:"expression,omitempty"`
}

// ByHeader identifies a record by the value of a header.
func ByHeader(name string) *RecordIdentity { return &RecordIdentity{Header: name} }

// ByExpression identifies a record by an expression of the filter language, such as value.orderId.
func ByExpression(expression string) *RecordIdentity { return &RecordIdentity{Expression: expression} }

// DeliveryCheck names an application's input and output.
type DeliveryCheck struct {
	// From and To are the input and the output topics.
	From []string `json:"from,omitempty"`
	To   []string `json:"to,omitempty"`
	// IDs replaces To with the IDs that arrived outside Kafka, such as in a database, with their repetitions.
	IDs       []string  `json:"-"`
	Guarantee Guarantee `json:"guarantee,omitempty"`
	// ID identifies the input records. By default, their key does.
	ID *RecordIdentity `json:"id,omitempty"`
	// OutputID identifies the output records. It defaults to ID.
	OutputID *RecordIdentity `json:"outputId,omitempty"`
	// Filter is an expression. Only the inputs that match it must have an output.
	Filter string `json:"filter,omitempty"`
	// Ordered says whether a change of order within a key is a violation. It defaults to true only with To.
	Ordered *bool `json:"ordered,omitempty"`
}

// DeliveryReport has the numbers of records in a check that found no violation.
type DeliveryReport struct {
	// Inputs counts the records that had to be delivered, and Excluded those that the filter excluded.
	Inputs    int `json:"inputs"`
	Excluded  int `json:"excluded"`
	Outputs   int `json:"outputs"`
	Repeated  int `json:"repeated"`
	Reordered int `json:"reordered"`
	// Unmatched counts the outputs that belong to none of the Inputs.
	Unmatched int `json:"unmatched"`
	// Notes says what an open transaction, retention or compaction hid from the check.
	Notes []string `json:"notes"`
}

// Advice is a risk that the broker can see in how a client behaves.
type Advice struct {
	// Kind is a stable name, such as acks-below-all.
	Kind     string `json:"kind"`
	ClientID string `json:"clientId"`
	Topic    string `json:"topic"`
	Group    string `json:"group"`
	Evidence string `json:"evidence"`
	Risk     string `json:"risk"`
	// Setting is the setting to change, by its name in the Java client.
	Setting string `json:"setting"`
	Remedy  string `json:"remedy"`
}

// VerifyDelivery compares an application's output with its input. A violation has the code [CodeDeliveryViolated].
func (b *Broker) VerifyDelivery(ctx context.Context, check DeliveryCheck) (DeliveryReport, error) {
	body := struct {
		DeliveryCheck
		IDs *[]string `json:"ids,omitempty"`
	}{DeliveryCheck: check}
	// A query without rows usually gives a nil slice, which means that nothing arrived.
	if len(check.To) == 0 || check.IDs != nil {
		body.IDs = Ptr(append([]string{}, check.IDs...))
	}
	return fetch[DeliveryReport](ctx, b, post("delivery", "verify").withBody(body))
}

// Advice lists what is risky in how the clients behave.
func (b *Broker) Advice(ctx context.Context) ([]Advice, error) {
	return fetch[[]Advice](ctx, b, get("advice"))
}
