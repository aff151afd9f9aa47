import { describe, expect, test } from 'vitest';
import { browser, buttonOf, closeDialog, openConsole, screenshots } from '../../../support/clients/browser.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { runOrThrow } from '../../../support/processes.ts';
import { prepareKcat, suiteTitle, toolsOf } from '../../../support/toolchain.ts';
import { mitEnvironment, prepareMit } from '../../kerberos/mit-kerberos.ts';

const kcat = await prepareKcat();
const toolchain = [kcat, await prepareMit()].find(({ kind }) => kind === 'missing') ?? browser;

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the KDC in the console', toolchain), () => {
  test('stops, configures and starts the KDC, and has no panel without one', async () => {
    const alice = { username: 'alice', password: 'secret' };
    const kafka = await startTestkit('broker', { kerberos: true, users: [alice] });
    const page = await openConsole(kafka, '#/cluster?tab=testing', { httpCredentials: alice });
    const { krb5ConfFile, librdkafkaFile } = kafka.kerberos!;
    // Each run has an empty credential cache, so it needs the KDC.
    const logIn = () =>
      runOrThrow(toolsOf(kcat).kcat, ['-F', librdkafkaFile, '-b', kafka.bootstrapServers, '-L', '-m', '10'], {
        env: mitEnvironment(krb5ConfFile),
      });
    await buttonOf(page, 'Stop KDC').click();
    await buttonOf(page, 'Start KDC').waitFor();
    await expect(logIn()).rejects.toThrow('Cannot contact any KDC');
    await buttonOf(page, 'Change KDC').click();
    await page.getByLabel('Ticket lifetime').fill('30');
    await page.getByLabel('Clock offset').fill('-10m');
    await buttonOf(page, 'Save').click();
    await page.getByText('The ticket lifetime needs a unit').waitFor();
    await page.getByLabel('Ticket lifetime').fill('30s');
    await buttonOf(page, 'Save').click();
    await page.getByText('tickets last 30s').waitFor();
    await screenshots(page, 'kdc');
    expect(await kafka.kdc()).toMatchObject({ running: false, ticketLifetimeMs: 30_000, clockOffsetMs: -600_000 });
    await buttonOf(page, 'Start KDC').click();
    await buttonOf(page, 'Stop KDC').waitFor();
    await expect(logIn()).rejects.toThrow();
    await buttonOf(page, 'Change KDC').click();
    await page.getByLabel('Clock offset').fill('0');
    await closeDialog(page, 'Save');
    expect(await logIn()).toContain('1 brokers');

    const plain = await openConsole(await startTestkit('broker'), '#/cluster?tab=testing');
    await buttonOf(plain, 'Start chaos').waitFor();
    expect(await plain.getByRole('heading', { name: 'Kerberos' }).count()).toBe(0);
  });
});
