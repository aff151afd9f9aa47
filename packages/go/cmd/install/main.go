// Command install installs the broker that the package ottlatest starts. Its optional argument is a folder or a URL
// that has Ottla's archives.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"

	"ottla/ottlatest"
)

func main() {
	flag.Usage = func() { fmt.Fprintln(os.Stderr, "Usage: install [FOLDER or URL that has Ottla's archives]") }
	if flag.Parse(); flag.NArg() > 1 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	path, err := ottlatest.Install(ctx, flag.Arg(0))
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println("Installed", path)
}
