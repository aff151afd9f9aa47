// `ottla/global-setup` for `import`. Vitest may transform the file that its config names, which must not be CommonJS.
import { createRequire } from 'node:module';

const setup = createRequire(import.meta.url)('./global-setup.cjs');

export const { createGlobalSetup } = setup;
export default setup;
