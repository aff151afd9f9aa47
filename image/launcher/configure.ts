/** Writes the variables to Confluent's properties file, which start scripts pass to `kafka-storage format`. */
import { writeFileSync } from 'node:fs';
import { correctListenerSpelling } from '../../src/config/containers/listener-spelling.ts';
import { givenInEnvironment } from '../../src/config/sources/environment.ts';
import { ConfigFindings, type GivenSettings } from '../../src/config/sources/given-settings.ts';
import { exitOnError } from './output.ts';
import { CONFLUENT_FILE, logDirsOf, settingsIn, userFiles, withChecksum } from './settings.ts';
import { chooseSafeDirectory } from './volumes.ts';

function escaped(text: string): string {
  return text.replace(/[^ -~]|\\/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

exitOnError(() => {
  const files = userFiles();
  if (files.includes(CONFLUENT_FILE)) return;
  const given: GivenSettings = new Map();
  for (const [name, text] of settingsIn(files[0] ?? null) ?? [])
    given.set(name, { text, source: 'file', typed: name, place: null });
  for (const [name, setting] of givenInEnvironment(process.env)) given.set(name, setting);
  // A file must have Kafka's spelling. The broker warns about the variables when it starts.
  correctListenerSpelling(given, new ConfigFindings());
  const settings = new Map([...given].map(([name, { text }]) => [name, text]));
  if (logDirsOf(settings) === undefined) settings.set('log.dirs', chooseSafeDirectory());
  const lines = [...settings].map(([name, value]) => `${escaped(name)}=${escaped(value)}\n`);
  writeFileSync(CONFLUENT_FILE, withChecksum(lines.join('')), { mode: 0o600 });
});
