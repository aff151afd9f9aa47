/** Loads the parts of @bufbuild/protobuf on first use. Records need only the small `wire` part. */
import { loadPackage } from '../../../base/packages.ts';
import { requireFrom } from '../../../base/require.ts';

type Wire = typeof import('@bufbuild/protobuf/wire');
type Descriptors = typeof import('@bufbuild/protobuf') & { readonly wkt: typeof import('@bufbuild/protobuf/wkt') };

const PACKAGE = {
  name: '@bufbuild/protobuf',
  consequence: 'Protobuf records and descriptors cannot be read or written',
};

let loadedWire: Wire | undefined;
let loadedDescriptors: Descriptors | undefined;

export function wire(): Wire {
  loadedWire ??= loadPackage(PACKAGE, () => requireFrom(import.meta.url)('@bufbuild/protobuf/wire') as Wire);
  return loadedWire;
}

export function descriptors(): Descriptors {
  loadedDescriptors ??= loadPackage(
    PACKAGE,
    (): Descriptors => ({
      ...requireFrom(import.meta.url)('@bufbuild/protobuf'),
      wkt: requireFrom(import.meta.url)('@bufbuild/protobuf/wkt'),
    }),
  );
  return loadedDescriptors;
}
