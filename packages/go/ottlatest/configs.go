package ottlatest

import (
	"context"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// Settings holds Kafka settings by name. A value is a string, a number, a bool, a []string, or a time.Duration if the name
// ends in ".ms". In a change, nil removes the setting.
type Settings map[string]any

// MarshalJSON writes every value as text, because a JSON number cannot hold each int64.
func (s Settings) MarshalJSON() ([]byte, error) {
	texts := make(map[string]*string, len(s))
	for name, value := range s {
		if value == nil {
			texts[name] = nil
			continue
		}
		text, err := settingText(name, value)
		if err != nil {
			return nil, err
		}
		texts[name] = &text
	}
	return exactJSON(texts)
}

func settingText(name string, value any) (string, error) {
	switch value := value.(type) {
	case time.Duration:
		if !strings.HasSuffix(name, ".ms") {
			return "", fmt.Errorf("the setting %s is not in milliseconds, so give it a number instead of a time.Duration", name)
		}
		return strconv.FormatInt(value.Milliseconds(), 10), nil
	case []string:
		return strings.Join(value, ","), nil
	}
	switch reflected := reflect.ValueOf(value); {
	case reflected.Kind() == reflect.String:
		return reflected.String(), nil
	case reflected.Kind() == reflect.Bool:
		return strconv.FormatBool(reflected.Bool()), nil
	case reflected.CanInt():
		return strconv.FormatInt(reflected.Int(), 10), nil
	case reflected.CanUint():
		return strconv.FormatUint(reflected.Uint(), 10), nil
	case reflected.CanFloat():
		return strconv.FormatFloat(reflected.Float(), 'f', -1, reflected.Type().Bits()), nil
	}
	return "", fmt.Errorf("the setting %s must be a string, a number, a bool, a []string or a time.Duration, not a %T", name, value)
}

// ConfigEntries holds all settings of a topic, a group or a broker.
type ConfigEntries []ConfigEntry

// Value returns the value of a setting, or "" if it has none.
func (entries ConfigEntries) Value(name string) string {
	for _, entry := range entries {
		if entry.Name == name && entry.Value != nil {
			return *entry.Value
		}
	}
	return ""
}

// AllBrokers takes the place of a node ID to address the dynamic settings that all brokers share.
const AllBrokers = -1

func brokerSegment(nodeID int) any {
	if nodeID == AllBrokers {
		return "all"
	}
	return nodeID
}

// BrokerConfigs returns the settings of one broker or of [AllBrokers].
func (b *Broker) BrokerConfigs(ctx context.Context, nodeID int) (ConfigEntries, error) {
	return fetch[ConfigEntries](ctx, b, get("brokers", brokerSegment(nodeID), "configs"))
}

// SetBrokerConfigs changes dynamic settings of one broker or of [AllBrokers].
func (b *Broker) SetBrokerConfigs(ctx context.Context, nodeID int, changes Settings) error {
	return b.run(ctx, post("brokers", brokerSegment(nodeID), "configs").withBody(map[string]any{"configs": changes}))
}
