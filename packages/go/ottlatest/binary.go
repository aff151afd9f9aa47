package ottlatest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const installAdvice = `Run "npm run package" in Ottla's repository, unpack the archive for this platform from ` +
	`dist/packages/archives/, and set OTTLA_BINARY to its bin/ottla or add its bin folder to the PATH.`

// findBinary returns the path of the ottla command. The argument is the value of the Binary option.
func findBinary(name string) (string, error) {
	source := "The Binary option"
	if name == "" {
		source, name = "OTTLA_BINARY", os.Getenv("OTTLA_BINARY")
	}
	if name == "" {
		path, err := exec.LookPath("ottla")
		if err != nil {
			return "", newError(CodeStartFailed, err, "OTTLA_BINARY is not set, and there is no ottla command on the PATH. %s", installAdvice)
		}
		return path, nil
	}
	path, err := exec.LookPath(name)
	if err == nil {
		return path, nil
	}
	advice := installAdvice
	if !filepath.IsAbs(name) {
		advice = "Use an absolute path, because go test runs in the folder of each package. " + advice
	}
	return "", newError(CodeStartFailed, err, "%s does not name an executable file (%v). %s", source, err, advice)
}

// childEnvironment omits the variables of the application under test, which would configure Node.js or the broker.
func childEnvironment() []string {
	var kept []string
	for _, entry := range os.Environ() {
		// Names are not case-sensitive on Windows.
		if upper := strings.ToUpper(entry); !strings.HasPrefix(upper, "NODE_") && !strings.HasPrefix(upper, "KAFKA_") {
			kept = append(kept, entry)
		}
	}
	// The installation may be read-only, and Ottla starts faster if it can save V8's code cache.
	if cache, err := os.UserCacheDir(); err == nil && os.Getenv("OTTLA_CACHE_DIR") == "" {
		kept = append(kept, "OTTLA_CACHE_DIR="+filepath.Join(cache, "ottla"))
	}
	return kept
}
