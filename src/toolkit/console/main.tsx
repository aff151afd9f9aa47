/** The entry point of the web console. This folder runs in the browser, and reaches the broker only through its HTTP API. */
import { render } from 'preact';
import { App } from './shell/app.tsx';
import { applyTheme, storedTheme } from './shell/theme.ts';

applyTheme(storedTheme());
render(<App />, document.getElementById('app')!);
document.getElementById('not-loaded')?.remove();
