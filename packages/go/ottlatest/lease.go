package ottlatest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// A lease reserves a cluster for one test and its subtests, whichever [Broker] they reach it through.
type lease struct {
	// users holds the names of the test and the subtests that are using the cluster, outermost first.
	users []string
	// unlock is nil unless the lease also excludes other processes.
	unlock func()
}

var leasesMutex sync.Mutex
var leases = map[string]*lease{}

// reserve fails if another test of this process has the broker. It waits for a test of another process, because go test
// runs packages in parallel by default.
func (b *Broker) reserve(t testing.TB) {
	t.Helper()
	// The copies of a snapshot or a data directory may share a cluster ID. A host has several names, so only the port counts.
	address := b.BootstrapServers()
	if nodes := b.Nodes(); len(nodes) > 0 {
		address = slices.MinFunc(nodes, func(a, b Node) int { return a.NodeID - b.NodeID }).Address
	}
	key := fmt.Sprintf("%x-%s", b.ClusterID(), address[strings.LastIndex(address, ":")+1:])

	held, other := acquire(key, t.Name())
	if held == nil {
		t.Fatalf("The broker is in use by %s, whose records a reset would delete. In parallel tests, call ottlatest.Start, or Broker.For with separate topics.", other)
	}
	t.Cleanup(func() { release(key, t.Name()) })
	if b.process != nil || held.unlock != nil {
		return
	}
	unlock, err := lockFile(filepath.Join(os.TempDir(), "ottla-use-"+key+".lock"))
	if err != nil {
		t.Fatalf("The broker cannot be reserved against the tests of other packages: %v. Make the temporary directory writable, or call ottlatest.Start.", err)
	}
	held.unlock = unlock
}

// acquire lets a test take the cluster over from itself or from a parent, which waits for its subtests.
func acquire(key, test string) (held *lease, other string) {
	leasesMutex.Lock()
	defer leasesMutex.Unlock()
	if leases[key] == nil {
		leases[key] = &lease{}
	}
	held = leases[key]
	for _, user := range held.users {
		if !strings.HasPrefix(test+"/", user+"/") {
			return nil, user
		}
	}
	held.users = append(held.users, test)
	return held, ""
}

func release(key, test string) {
	leasesMutex.Lock()
	defer leasesMutex.Unlock()
	held := leases[key]
	index := slices.Index(held.users, test)
	if held.users = slices.Delete(held.users, index, index+1); len(held.users) > 0 {
		return
	}
	delete(leases, key)
	if held.unlock != nil {
		held.unlock()
	}
}
