// Runs the first example of every page in docs/guides and docs/testing, and of a few others, against the build, each in a new project.
// If a page shows output, its later examples run too, and must print that output.

import { test } from 'vitest';
import { repositoryPath } from '../../support/processes.ts';
import { followOpening, openingsOf } from './openings.ts';

test.each([...openingsOf(repositoryPath)])('the examples of %s', { timeout: 600_000 }, followOpening);
