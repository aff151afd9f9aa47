import type * as Jose from 'jose';
import { loadPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';

let loaded: typeof Jose | undefined;

/** Loads the library on first use, because most brokers check no signed tokens. Throws PackageLoadError. */
export function jose(): typeof Jose {
  loaded ??= loadPackage(
    { name: 'jose', consequence: 'signed OAUTHBEARER tokens cannot be checked' },
    () => requireFrom(import.meta.url)('jose') as typeof Jose, // the package's own type
  );
  return loaded;
}
