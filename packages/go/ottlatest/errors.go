package ottlatest

import "fmt"

// Code identifies the kind of an [Error]. Codes are stable, whereas messages may change.
type Code string

// The codes of a failed start.
const (
	CodeInvalidOption   Code = "OTTLA_INVALID_OPTION"
	CodeInvalidConfig   Code = "OTTLA_INVALID_CONFIG"
	CodePortInUse       Code = "OTTLA_PORT_IN_USE"
	CodeDirectoryLocked Code = "OTTLA_DIRECTORY_LOCKED"
	CodeTopicNotCreated Code = "OTTLA_TOPIC_NOT_CREATED"
	CodeStartFailed     Code = "OTTLA_START_FAILED"
)

// The codes of a failed call.
const (
	CodeInvalidArgument  Code = "OTTLA_INVALID_ARGUMENT"
	CodeNotFound         Code = "OTTLA_NOT_FOUND"
	CodeAlreadyExists    Code = "OTTLA_ALREADY_EXISTS"
	CodeTimeout          Code = "OTTLA_TIMEOUT"
	CodeNotAuthenticated Code = "OTTLA_NOT_AUTHENTICATED"
	CodeNotAuthorized    Code = "OTTLA_NOT_AUTHORIZED"
	CodeNotEnabled       Code = "OTTLA_NOT_ENABLED"
	CodeLimitExceeded    Code = "OTTLA_LIMIT_EXCEEDED"
	CodeFaultNotHit      Code = "OTTLA_FAULT_NOT_HIT"
	CodeDeliveryViolated Code = "OTTLA_DELIVERY_VIOLATED"
	CodeCrashSurvived    Code = "OTTLA_CRASH_SURVIVED"
	CodeRequestFailed    Code = "OTTLA_REQUEST_FAILED"
	CodeNoSuchBroker     Code = "OTTLA_NO_SUCH_BROKER"
	CodeNotRunning       Code = "OTTLA_NOT_RUNNING"
	CodeClusterFailed    Code = "OTTLA_CLUSTER_FAILED"
	CodeUnreachable      Code = "OTTLA_UNREACHABLE"
)

// Error is the type of every error that this package returns. Use [errors.As] to read its code.
type Error struct {
	Code    Code   `json:"code"`
	Message string `json:"message"`
	// KafkaError names the Kafka error behind the failure, such as MESSAGE_TOO_LARGE, if there is one.
	KafkaError string `json:"kafkaError"`
	// Log holds the last lines that the process wrote, if it failed to start or has exited.
	Log string `json:"-"`

	cause error
}

func (e *Error) Error() string {
	text := fmt.Sprintf("%s: %s", e.Code, e.Message)
	if e.Log != "" {
		text += "\nThe last lines of the log:\n" + e.Log
	}
	return text
}

// Unwrap returns the cause, such as [context.Canceled], or nil.
func (e *Error) Unwrap() error { return e.cause }

func newError(code Code, cause error, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...), cause: cause}
}

func (e *Error) withLog(log *logTail) *Error {
	e.Log = log.String()
	return e
}
