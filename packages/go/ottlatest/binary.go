package ottlatest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const installAdvice = `Run "` + installCommand + `" in your project to install Ottla for this platform. OTTLA_BINARY and the Binary option override that installation.`

// findBinary returns the path of the ottla command. The argument is the value of the Binary option.
func findBinary(name string) (string, error) {
	source := "The Binary option"
	if name == "" {
		source, name = "OTTLA_BINARY", os.Getenv("OTTLA_BINARY")
	}
	if name == "" {
		// The installed command belongs to this module, whereas the one on the PATH may be any release.
		if path, err := installedBinary(); err == nil {
			if _, err := os.Stat(path); err == nil {
				return path, nil
			}
		}
		path, err := exec.LookPath("ottla")
		if err != nil {
			return "", newError(CodeStartFailed, err, "Ottla is not installed, and there is no ottla command on the PATH. %s", installAdvice)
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

func cacheFolder() (string, error) {
	if folder := os.Getenv("OTTLA_CACHE_DIR"); folder != "" {
		return filepath.Abs(folder)
	}
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "ottla"), err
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
	if cache, err := cacheFolder(); err == nil {
		kept = append(kept, "OTTLA_CACHE_DIR="+cache)
	}
	return kept
}
