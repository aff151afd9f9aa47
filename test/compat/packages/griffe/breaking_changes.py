"""Prints the breaking changes between the `ottla` packages in two source folders."""

import sys

import griffe

old, new = (griffe.load("ottla", search_paths=[folder], resolve_aliases=True) for folder in sys.argv[1:])
for change in griffe.find_breaking_changes(old, new):
    # Griffe identifies a base class by its private module. test/release/packages.test.ts checks the public bases.
    if change.kind is not griffe.BreakageKind.CLASS_REMOVED_BASE:
        print(change.explain())
