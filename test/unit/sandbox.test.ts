// Loads the built library as Jest does: the loader and the test run in a context that has its own built-in classes.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import { test } from 'vitest';
import { repositoryPath } from '../support/processes.ts';

const sandbox = createContext({ process });

function load(name: string) {
  const path = join(repositoryPath, name);
  const module = { exports: {} };
  const source = `(exports, require, module, __dirname) => {${readFileSync(path, 'utf8')}}`;
  runInContext(source, sandbox, path)(module.exports, createRequire(path), module, dirname(path));
  return module.exports;
}

const checks = load('test/support/realm-checks.cjs')(load('dist/bundle/load.cjs'));

test.each(Object.keys(checks))("%s work in the caller's realm", { timeout: 60_000 }, (name) => checks[name]());
