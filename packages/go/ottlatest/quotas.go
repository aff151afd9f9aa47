package ottlatest

import "context"

// DefaultEntity is the name in a [QuotaEntity] that stands for all that have no quota of their own.
const DefaultEntity = "<default>"

// Quotas holds limits by Kafka's names, such as producer_byte_rate.
type Quotas map[string]float64

// SetQuotas sets limits of an entity, and keeps its other limits.
func (b *Broker) SetQuotas(ctx context.Context, entity QuotaEntity, quotas Quotas) error {
	body := struct {
		QuotaEntity
		Quotas Quotas `json:"quotas"`
	}{entity, quotas}
	return b.run(ctx, post("quotas").withBody(body))
}

// RemoveQuotas removes the named limits of an entity.
func (b *Broker) RemoveQuotas(ctx context.Context, entity QuotaEntity, names ...string) error {
	body := struct {
		QuotaEntity
		Quotas map[string]any `json:"quotas"`
	}{entity, map[string]any{}}
	for _, name := range names {
		body.Quotas[name] = nil
	}
	return b.run(ctx, post("quotas").withBody(body))
}
