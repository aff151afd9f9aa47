package ottlatest

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// unpack replaces the folder with the archive's top folder. It renames, so that a test never finds half an installation.
func unpack(name string, archive []byte, folder string) error {
	if err := os.MkdirAll(filepath.Dir(folder), 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(filepath.Dir(folder), "unpack-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	extract, fresh := extractTar, filepath.Join(scratch, "new")
	if strings.HasSuffix(name, ".zip") {
		extract = extractZip
	}
	if err := extract(archive, fresh); err != nil {
		return err
	}
	if err := os.Rename(folder, filepath.Join(scratch, "old")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// The folder exists again if a concurrent installation has just finished.
	if err := os.Rename(fresh, folder); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

func extractTar(archive []byte, folder string) error {
	plain, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return err
	}
	for reader := tar.NewReader(plain); ; {
		header, err := reader.Next()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = extractFile(folder, header.Name, header.FileInfo().Mode(), reader)
		}
		if err != nil {
			return err
		}
	}
}

func extractZip(archive []byte, folder string) error {
	reader, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return err
	}
	for _, file := range reader.File {
		content, err := file.Open()
		if err == nil {
			err = errors.Join(extractFile(folder, file.Name, file.Mode(), content), content.Close())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func extractFile(folder, name string, mode fs.FileMode, content io.Reader) error {
	if !mode.IsRegular() {
		return nil
	}
	_, relative, _ := strings.Cut(name, "/")
	if !filepath.IsLocal(relative) {
		return fmt.Errorf("%q is outside the archive's folder", name)
	}
	path := filepath.Join(folder, relative)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode.Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}
