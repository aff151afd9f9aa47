package ottlatest

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func zipOf(name, text string) []byte {
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	must(must(writer.Create(name)).Write([]byte(text)))
	writer.Close()
	return archive.Bytes()
}

func TestOnlyAValidArchiveReplacesTheInstallation(t *testing.T) {
	parent := t.TempDir()
	folder := filepath.Join(parent, "installed")
	equal(t, unpack("a.zip", zipOf("top/bin/ottla.cmd", "first"), folder), nil)
	equal(t, unpack("a.zip", zipOf("top/bin/ottla.cmd", "second"), folder), nil)
	contains(t, unpack("a.zip", zipOf("top/../../outside", "third"), folder).Error(), "outside the archive's folder")
	equal(t, string(must(os.ReadFile(filepath.Join(folder, "bin", "ottla.cmd")))), "second")
	equal(t, len(must(os.ReadDir(parent))), 1)
}
