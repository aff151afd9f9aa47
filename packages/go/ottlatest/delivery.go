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

// VerifyDelivery compares an application's output with its input. A violation has the code [CodeDeliveryViolated].
func (b *Broker) VerifyDelivery(ctx context.Context, check DeliveryCheck) (DeliveryReport, error) {
	body := struct {
		DeliveryCheck
		IDs *[]string `json:"ids,omitempty"`
	}{DeliveryCheck: check}
	// A query without rows usually gives a nil slice, which means that nothing arrived.
	if len(check.To) == 0 || check.IDs != nil {
		body.IDs = new(append([]string{}, check.IDs...))
	}
	return fetch[DeliveryReport](ctx, b, post("delivery", "verify").withBody(body))
}
