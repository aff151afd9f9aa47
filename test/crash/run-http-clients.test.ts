// Which HTTP clients `ottla run` takes for a browser with the console.
import { expect, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { run } from '../support/processes.ts';

const node = process.execPath;
const JAVA_ACCEPT = 'text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2';
const BROWSER_ACCEPT = 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8';

test.each([
  ['Java/17.0.12', JAVA_ACCEPT, true],
  ['Mozilla/5.0', JAVA_ACCEPT, true],
  ['curl/8.5.0', 'text/html', true],
  ['Scrapy/2.11.2', BROWSER_ACCEPT, true],
  ['Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0', BROWSER_ACCEPT, false],
])('%s gets the root as %s, and then the subjects (a client: %s)', async (agent, accept, isClient) => {
  const script = `const { httpUrl } = JSON.parse(process.env.OTTLA_BROKER_INFO);
    const headers = ${JSON.stringify({ 'user-agent': agent, accept })};
    const get = (path, next) => require('http').get(new URL(path, httpUrl), { headers }, (response) => response.resume().on('end', next));
    get('/', () => get('/subjects', () => {}));`;
  const { exitCode, stderr } = await run(node, [ottlaMainPath(), 'run', '--no-project', '--', node, '-e', script]);
  expect(exitCode).toBe(0);
  expect(stderr.includes('no client connected')).toBe(!isClient);
});
