import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createAuthority, issueCertificate } from '../../../src/security/tls/certificate-authority.ts';
import {
  browser,
  buttonOf,
  closeDialog,
  expectTexts,
  openConsole,
  screenshots,
} from '../../support/clients/browser.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { suiteTitle } from '../../support/toolchain.ts';

const NOT_LOADED = 'The console has not loaded';

/** Starts a broker behind a forwarder that ends TLS. The forwarder passes on only the paths that `paths` matches. */
async function startForwarded({ hostOf = (host: string) => host, prefix = '', paths = /^/ } = {}) {
  const kafka = await startTestkit('broker');
  const nowMs = Date.now();
  const authority = await createAuthority({ commonName: 'forwarder', nowMs });
  const { certificatePem, keyPem } = await issueCertificate(authority, { subject: 'a', hosts: ['127.0.0.1'], nowMs });
  const server = createServer({ cert: certificatePem, key: keyPem }, (incoming, response) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(prefix) || !paths.test(url)) return void response.writeHead(404).end();
    const options = { method, headers: { ...headers, host: hostOf(headers.host!) }, agent: false };
    const outgoing = request(`http://${kafka.bootstrapServers}${url.slice(prefix.length)}`, options, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
    );
    incoming
      .pipe(outgoing)
      .on('error', () => (response.headersSent ? response.destroy() : response.writeHead(502).end()));
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { kafka, bootstrapServers: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

describe.skipIf(browser.kind === 'missing')(suiteTitle('the console behind a forwarder', browser), () => {
  test('reads and writes if the forwarder ends TLS, and says when the broker is down', async () => {
    const forwarded = await startForwarded();
    const page = await openConsole(forwarded, '#/topics', { tls: true, expectedErrors: /net::ERR_|status of 50[23]/ });
    await buttonOf(page, 'Create topic').first().click();
    await page.getByRole('dialog').getByLabel('Name').fill('orders');
    await closeDialog(page, 'Create');
    expect(await forwarded.kafka.topics()).toMatchObject([{ name: 'orders' }]);
    expect(await page.getByText(NOT_LOADED).count()).toBe(0);

    await forwarded.kafka.stop();
    await page.getByText('The broker is not responding. The page reconnects').waitFor();
  });

  test.each([
    ['drops the port from Host', { hostOf: () => '127.0.0.1' }, ''],
    ['serves it below a path prefix', { prefix: '/kafka' }, 'kafka/'],
    ['does not pass on the script', { paths: /^(?!.*app\.js)/ }, ''],
  ])('names the likely causes if the forwarder %s', async (_, rules, path) => {
    const expectedErrors = /status of 40[34]|Refused to apply style/;
    const page = await openConsole(await startForwarded(rules), path, { tls: true, expectedErrors });
    await expectTexts(page.locator('body')).toEqual([expect.stringMatching(/has not loaded.*Host.*its port.*prefix/)]);
    await screenshots(page, `not-loaded-${Object.keys(rules)}`);
  });

  test('says so if the forwarder does not pass on the API', async () => {
    const forwarded = await startForwarded({ paths: /^(?!\/api)/ });
    const page = await openConsole(forwarded, '', { tls: true, expectedErrors: /status of 404/ });
    await expectTexts(page.locator('main')).toEqual([expect.stringMatching(/cannot read \/api\/v1.*HTTP 404/)]);
  });
});

describe.skipIf(browser.kind === 'missing')(suiteTitle("the console's page before its script runs", browser), () => {
  test('says that it needs JavaScript', async () => {
    const page = await openConsole(await startTestkit('broker'), '', { javaScriptEnabled: false });
    expect(await page.getByText('JavaScript is off').isVisible()).toBe(true);
  });

  test('hides the message at first, and shows it while the script is overdue', async () => {
    const page = await openConsole(await startTestkit('broker'));
    const requested = new Promise<() => Promise<void>>((resolve) => {
      void page.route('**/app.js', (route) => resolve(() => route.continue()));
    });
    await page.reload({ waitUntil: 'commit' });
    const release = await requested;
    const message = page.getByText(NOT_LOADED);
    await expect.poll(() => page.evaluate('document.getAnimations().length'), { timeout: 20_000 }).toBe(1);
    await page.evaluate('for (const each of document.getAnimations()) (each.pause(), (each.currentTime = 1000))');
    expect(await message.isVisible()).toBe(false);
    await page.evaluate('for (const each of document.getAnimations()) each.play()');
    await message.waitFor();

    await release();
    await expectTexts(page.locator('h1')).toEqual(['Overview']);
  });
});
