package ottlatest

import (
	"math"
	"time"
)

// The API has times and durations in milliseconds. These functions return nil for a zero value, which stands for the default.

// durationMs rounds up, so that a short delay does not become none.
func durationMs(duration time.Duration) *int64 {
	if duration == 0 {
		return nil
	}
	ms := duration.Milliseconds()
	if duration%time.Millisecond > 0 {
		ms++
	}
	return &ms
}

// optionalMs is for a setting in which a duration of 0 differs from none.
func optionalMs(duration *time.Duration) *int64 {
	if duration == nil {
		return nil
	}
	return new(duration.Milliseconds())
}

func epochMs(instant time.Time) *int64 {
	if instant.IsZero() {
		return nil
	}
	return new(instant.UnixMilli())
}

// roundedTimeOf reads a timestamp that the API has rounded to a float64, which can take it past the largest int64.
func roundedTimeOf(ms float64) time.Time {
	if ms >= math.MaxInt64 {
		return timeOf(math.MaxInt64)
	}
	return timeOf(int64(ms))
}

// timeOf returns the zero time for -1, with which Kafka marks a record without a timestamp.
func timeOf(ms int64) time.Time {
	if ms == -1 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

func timeOrZero(ms *int64) time.Time {
	if ms == nil {
		return time.Time{}
	}
	return timeOf(*ms)
}

func durationOrZero(ms *int64) time.Duration {
	if ms == nil {
		return 0
	}
	return time.Duration(*ms) * time.Millisecond
}
