/** Writes the variables to Confluent's properties file, which start scripts pass to `kafka-storage format`. */
import { writeFileSync } from 'node:fs';
import { exitOnError } from './output.ts';
import { CONFLUENT_FILE, logDirsOf, settingsIn, settingsInEnvironment, userFiles, withChecksum } from './settings.ts';
import { chooseDirectory } from './volumes.ts';

function escaped(text: string): string {
  return text.replace(/[^ -~]|\\/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

exitOnError(() => {
  const files = userFiles();
  if (files.includes(CONFLUENT_FILE)) return;
  const settings = new Map([...(settingsIn(files[0] ?? null) ?? []), ...settingsInEnvironment()]);
  if (logDirsOf(settings) === undefined) settings.set('log.dirs', chooseDirectory());
  const lines = [...settings].map(([name, value]) => `${escaped(name)}=${escaped(value)}\n`);
  writeFileSync(CONFLUENT_FILE, withChecksum(lines.join('')), { mode: 0o600 });
});
