// Prints the saved result of the core and of every shard for the files of this checkout, and exits with 0 only if all have passed.
import { partsOf, readShards } from './parts.ts';
import { currentTree, savedResult, tableOf } from './results.ts';

const tree = currentTree();
const parts = partsOf('all', readShards());
console.log(tableOf(parts, (part) => savedResult(tree, part)));
process.exitCode = parts.every((part) => savedResult(tree, part)?.state === 'passed') ? 0 : 1;
