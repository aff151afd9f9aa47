package ottlatest

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"reflect"
	"time"
)

// responseTimeout is added to the time that a call asks the broker to wait. It only keeps a hung broker from hanging a test.
const responseTimeout = 2 * time.Minute

// request is a call of the control API.
type request struct {
	method string
	path   string
	query  query
	body   any
	wait   time.Duration
}

// pathOf joins segments. The API expects the three values that URLs treat specially in square brackets.
func pathOf(segments ...any) string {
	joined := ""
	for _, segment := range segments {
		switch text := fmt.Sprint(segment); text {
		case "", ".", "..":
			joined += "/[" + text + "]"
		default:
			joined += "/" + url.PathEscape(text)
		}
	}
	return joined
}

func get(segments ...any) request { return request{method: http.MethodGet, path: pathOf(segments...)} }

func remove(segments ...any) request {
	return request{method: http.MethodDelete, path: pathOf(segments...)}
}

func post(segments ...any) request {
	return request{method: http.MethodPost, path: pathOf(segments...), body: struct{}{}}
}

func (r request) withBody(body any) request {
	r.body = body
	return r
}

func (r request) withQuery(query query) request {
	r.query = query
	return r
}

func (r request) waiting(wait time.Duration) request {
	r.wait = wait
	return r
}

// query holds parameters by name. It omits zero values and nil pointers, so a 0 that must be sent needs a pointer.
type query map[string]any

func (q query) encode() string {
	values := url.Values{}
	for name, value := range q {
		switch value := reflect.ValueOf(value); {
		case !value.IsValid() || value.IsZero():
		case value.Kind() == reflect.Slice:
			for i := range value.Len() {
				values.Add(name, fmt.Sprint(value.Index(i)))
			}
		default:
			values.Set(name, fmt.Sprint(reflect.Indirect(value)))
		}
	}
	return values.Encode()
}

// newHTTPClient avoids the default transport, which uses proxies and which tests often replace with a mock.
func newHTTPClient(config *tls.Config) *http.Client {
	// A POST is not repeated if the server closes an idle connection at the same moment, so the client closes it first.
	return &http.Client{Transport: &http.Transport{IdleConnTimeout: time.Second, TLSClientConfig: config}}
}

// callersClient avoids pooled connections in a bubble of testing/synctest. A connection from outside the bubble would crash
// the test binary, and one that stays open would stop the bubble's clock and keep the test from ending.
func (b *Broker) callersClient() *http.Client {
	now := time.Now()
	// Only a bubble's clock has no monotonic reading, which Round removes.
	if isInBubble := now == now.Round(0); !isInBubble {
		return b.client
	}
	transport := b.client.Transport.(*http.Transport).Clone()
	transport.DisableKeepAlives = true
	return &http.Client{Transport: transport}
}

// fetch runs a call and decodes its result.
func fetch[Result any](ctx context.Context, b *Broker, r request) (Result, error) {
	var result Result
	body, err := b.send(ctx, r)
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal(body, &result); err != nil {
		const format = "Cannot read the response to %s %s (%v). Use the command and the module of the same release."
		return result, newError(CodeRequestFailed, err, format, r.method, r.path, err)
	}
	return result, nil
}

// run runs a call that has no result.
func (b *Broker) run(ctx context.Context, r request) error {
	_, err := b.send(ctx, r)
	return err
}

func (b *Broker) send(ctx context.Context, r request) ([]byte, error) {
	var content []byte
	if r.body != nil {
		var err error
		if content, err = encodeJSON(CodeInvalidArgument, r.body); err != nil {
			return nil, err
		}
	}
	address := b.ready.ControlURL + "/api/v1" + r.path
	if search := r.query.encode(); search != "" {
		address += "?" + search
	}
	ctx, cancel := context.WithTimeout(ctx, max(r.wait, 0)+responseTimeout)
	defer cancel()
	httpRequest, err := http.NewRequestWithContext(ctx, r.method, address, bytes.NewReader(content))
	if err != nil {
		return nil, newError(CodeInvalidArgument, err, "%v", err)
	}
	if b.ready.ControlToken != "" {
		httpRequest.Header.Set("Authorization", "Bearer "+b.ready.ControlToken)
	} else if login := b.ready.Client; login.Username != "" {
		httpRequest.SetBasicAuth(login.Username, login.Password)
	}
	if r.body != nil {
		httpRequest.Header.Set("Content-Type", "application/json")
	}
	response, err := b.callersClient().Do(httpRequest)
	if err != nil {
		return nil, b.transportError(ctx, r, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, b.transportError(ctx, r, err)
	}
	if warning := response.Header.Get("Ottla-Warning"); warning != "" {
		log.Print("ottla: ", warning)
	}
	if response.StatusCode < 300 {
		return body, nil
	}
	failure := &Error{}
	if json.Unmarshal(body, failure) != nil || failure.Code == "" {
		failure = newError(CodeRequestFailed, nil, "%s %s returned %s: %.200s", r.method, r.path, response.Status, body)
	}
	return nil, failure
}

func (b *Broker) transportError(ctx context.Context, r request, cause error) error {
	if ctx.Err() != nil {
		return contextError(ctx, r.method+" "+r.path)
	}
	if b.process == nil {
		return newError(CodeUnreachable, cause, "%v. Check that Ottla runs there. For TLS, set ConnectOptions.TLS.", cause)
	}
	// The connections of a crashed process close shortly before its exit is reported.
	if b.process.exitsWithin(2 * time.Second) {
		return b.process.exitError()
	}
	return newError(CodeUnreachable, cause, "Ottla did not respond: %v", cause).withLog(b.process.log)
}

func contextError(ctx context.Context, subject string) *Error {
	code := CodeRequestFailed
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		code = CodeTimeout
	}
	return newError(code, ctx.Err(), "%s was interrupted: %v.", subject, ctx.Err())
}

// encodeJSON is exactJSON with an error that has a code.
func encodeJSON(code Code, value any) ([]byte, error) {
	encoded, err := exactJSON(value)
	if err != nil {
		return nil, newError(code, err, "%v", err)
	}
	return encoded, nil
}

// timeoutOr returns the timeout of a call, or else that of the WaitTimeout option.
func (b *Broker) timeoutOr(timeout time.Duration) time.Duration {
	if timeout == 0 {
		return b.waitTimeout
	}
	return timeout
}
