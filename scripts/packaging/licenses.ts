// Collects the licences of everything in Ottla's folder into one text.
import type { TreeFile } from './file-tree.ts';

export interface InstalledPackage {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly files: readonly TreeFile[];
}

/** `bundled` holds the licences of the packages that are compiled into the bundle. */
export function thirdPartyLicenses(bundled: string, packages: readonly InstalledPackage[]): string {
  const sections = packages.map(({ name, version, license, files }) => {
    const texts = files.filter(({ path }) => /^(licen[sc]e|notice)[^/]*$/i.test(path));
    return `${name} ${version} (${license})\n\n${texts.map(({ content }) => content.toString().trim()).join('\n\n')}\n`;
  });
  return [bundled, ...sections].join('\n---\n\n');
}
