// What the packages derive from the public address of the source repository.
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { manifest, root } from '../packaging/checkout.ts';

/** Returns the address without a final slash or ".git". It is also a Go module path, which cannot have a port. */
export function parseRepository(text: string): string {
  const address = text.trim().replace(/(\.git)?\/*$/, '');
  const isValid = /^https:\/\/([a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]+(\/\w([\w.-]*[\w-])?)+$/i.test(address);
  const isPageOfGitHub = /^https:\/\/github\.com\//i.test(address) && address.split('/').length !== 5;
  if (!isValid || isPageOfGitHub) {
    // The value is not repeated, because it may contain a token.
    throw new Error('--repository must have the form https://HOST/OWNER/NAME, without credentials, a port or a query.');
  }
  return new URL(address).href;
}

/** Maven Central grants io.github.OWNER to a GitHub account. Elsewhere, the group of the checkout's POMs stays. */
export function defaultGroup(repository: string): string {
  const [, , host, owner] = repository.split('/');
  return host === 'github.com' ? `io.github.${owner!.toLowerCase()}` : 'dev.ottla';
}

/** Returns the address of a file at the release's tag, in the form that GitHub uses. */
export function fileUrl(repository: string, path: string): string {
  return `${repository}/${/\.(png|svg|jpg|gif)$/.test(path) ? 'raw' : 'blob'}/v${manifest.version}/${path}`;
}

/** A registry shows a README without the files around it. `folder` is the README's folder in the checkout. */
export function withAbsoluteLinks(readme: { markdown: string; folder: string; repository: string }): string {
  const codeOrLink = /```[\s\S]*?```|`[^`\n]*`|(?<=\]\()(?![a-z]+:)([^)#\s]+)/g;
  return readme.markdown.replace(codeOrLink, (code, target: string | undefined) => {
    if (target === undefined) return code;
    const path = posix.join(readme.folder, target);
    if (existsSync(join(root, path))) return fileUrl(readme.repository, path);
    throw new Error(`${posix.join(readme.folder, 'README.md')} links to ${target}, which does not exist.`);
  });
}
