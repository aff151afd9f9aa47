// Tells rolldown whether an import refers to a package or a Node built-in. Ottla's own package.json counts as a local
// file.
import { isAbsolute } from 'node:path';

/** @type {(id: string) => boolean} */
export const isInstalled = (id) => /^[^.]/.test(id) && !isAbsolute(id) && id !== 'ottla/package.json';
