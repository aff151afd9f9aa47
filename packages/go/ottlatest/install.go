package ottlatest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"time"
)

const (
	downloadSizeMax = 512 << 20
	downloadTimeout = 30 * time.Minute
	sourceAdvice    = "Pass a folder or a URL that has Ottla's archives, as in: " + installCommand + " FOLDER"
)

// platform is this machine as the names of the archives spell it.
var platform = strings.NewReplacer("windows", "win", "amd64", "x64").Replace(runtime.GOOS + "-" + runtime.GOARCH)

// Install unpacks Ottla into the user's cache folder, where [Start] and [Launch] find it, and returns the path of its
// command. The source is a folder or a URL that has the archives. If it is empty, a released module downloads its
// release, and the module in a clone builds that clone with npm.
func Install(ctx context.Context, source string) (string, error) {
	binary, err := installedBinary()
	if err != nil {
		return "", newError(CodeStartFailed, err, "There is no cache folder for Ottla (%v). Set OTTLA_CACHE_DIR.", err)
	}
	// A release never changes, so an installation that still runs is kept.
	if archiveSums != "" && runVersion(ctx, binary) == nil {
		return binary, nil
	}
	name, archive, err := fetchArchive(ctx, source)
	if err != nil {
		return "", err
	}
	folder := filepath.Dir(filepath.Dir(binary))
	if err := unpack(name, archive, folder); err != nil {
		return "", newError(CodeStartFailed, err, "Cannot unpack %s in %s (%v). OTTLA_CACHE_DIR chooses another folder.", name, folder, err)
	}
	return binary, runVersion(ctx, binary)
}

// installedBinary returns where Install puts the command.
func installedBinary() (string, error) {
	cache, err := cacheFolder()
	name := "ottla"
	if runtime.GOOS == "windows" {
		name = "ottla.cmd"
	}
	return filepath.Join(cache, "go", releaseName+"-"+platform, "bin", name), err
}

func runVersion(ctx context.Context, binary string) error {
	if output, err := exec.CommandContext(ctx, binary, "--version").CombinedOutput(); err != nil {
		return newError(CodeStartFailed, err, "%s does not run (%v).\n%s", binary, err, output)
	}
	return nil
}

// fetchArchive checks a release against the sums in this module, which go.sum protects, so its source needs no trust.
func fetchArchive(ctx context.Context, source string) (name string, archive []byte, err error) {
	if source == "" {
		source = downloadsURL
	}
	if source == "" {
		if source, err = buildClone(ctx); err != nil {
			return "", nil, err
		}
	}
	sums := []byte(archiveSums)
	if len(sums) == 0 {
		if sums, err = readSource(ctx, source, "SHA256SUMS"); err != nil {
			return "", nil, err
		}
	}
	match := regexp.MustCompile(`([0-9a-f]{64}) [ *](ottla-[\w.+-]+-` + platform + `\.(?:tar\.gz|zip))`).FindStringSubmatch(string(sums))
	if match == nil {
		return "", nil, newError(CodeStartFailed, nil, "There is no archive for %s. Install Ottla with npm, and set OTTLA_BINARY to its command.", platform)
	}
	sum, name := match[1], match[2]
	if archive, err = readSource(ctx, source, name); err != nil {
		return "", nil, err
	}
	if fmt.Sprintf("%x", sha256.Sum256(archive)) != sum {
		return "", nil, newError(CodeStartFailed, nil, "%s is damaged or from another build, because its SHA-256 is not %s. %s", name, sum, sourceAdvice)
	}
	return name, archive, nil
}

// buildClone returns the folder with the archives.
func buildClone(ctx context.Context) (string, error) {
	// Unlike the path of this source file, the result does not depend on -trimpath.
	module, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "ottla").Output()
	clone := filepath.Join(strings.TrimSpace(string(module)), "..", "..")
	if err == nil {
		_, err = os.Stat(filepath.Join(clone, "packages", "archives", "ottla"))
	}
	if err != nil {
		return "", newError(CodeStartFailed, err, "The module ottla is not in a clone of Ottla's repository, so it cannot build the broker. %s", sourceAdvice)
	}
	steps := []string{"run package -- archives"}
	if _, err := os.Stat(filepath.Join(clone, "node_modules")); err != nil {
		steps = append([]string{"ci --include=dev"}, steps...)
	}
	for _, step := range steps {
		npm := exec.CommandContext(ctx, "npm", strings.Fields(step)...)
		npm.Dir, npm.Stdout, npm.Stderr = clone, os.Stderr, os.Stderr
		if err := npm.Run(); err != nil {
			return "", newError(CodeStartFailed, err, `"npm %s" failed in %s (%v). Check that Node.js is installed, and run "npm ci" there.`, step, clone, err)
		}
	}
	return filepath.Join(clone, "dist", "packages", "archives"), nil
}

func readSource(ctx context.Context, source, name string) (content []byte, err error) {
	if strings.Contains(source, "://") {
		content, err = download(ctx, strings.TrimSuffix(source, "/")+"/"+name)
	} else {
		content, err = os.ReadFile(filepath.Join(source, name))
	}
	if err != nil {
		return nil, newError(CodeStartFailed, err, "Cannot read %s (%v). %s", name, err, sourceAdvice)
	}
	return content, nil
}

func download(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	// Go would otherwise decompress a .tar.gz that the server labels as gzip-encoded, which changes its sum.
	request.Header.Set("Accept-Encoding", "identity")
	response, err := (&http.Client{Timeout: downloadTimeout}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s returned HTTP %d", request.URL.Redacted(), response.StatusCode)
	}
	return io.ReadAll(io.LimitReader(response.Body, downloadSizeMax))
}
