package ottlatest

// A release replaces this file (scripts/release/go.ts). A clone has no downloads, so it builds its archive.
const (
	releaseName    = "clone"
	installCommand = "go run ottla/cmd/install"
	downloadsURL   = ""
	archiveSums    = ""
)
