// What a user of Kafka's scripts, kcat or rpk is told by the hints and by the manual.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CLIENT_COMMANDS } from '../../../src/cli/client/command-names.ts';
import { FOREIGN_CLIENT_FLAGS } from '../../../src/cli/client/flags/flag-hints.ts';
import { FOREIGN_VERBS } from '../../../src/cli/client/flags/subcommand-hints.ts';
import { maskedArguments } from '../../../src/cli/secret-arguments.ts';
import { parse } from '../../support/parsed-line.ts';
import { repositoryPath } from '../../support/processes.ts';

const refusal = (text: string) => ({ command: { kind: 'exit', code: 2 }, output: expect.stringContaining(text) });

function subcommandsOf(command: string): string[] {
  const [, section = ''] = parse(`${command} --help`).output.split('\nCommands:');
  return (section.split('\n\n')[0]!.match(/(?<=^ {2})[a-z-]+/gm) ?? []).filter((name) => name !== 'help');
}

test('every command on the page about other tools is accepted', () => {
  const page = readFileSync(join(repositoryPath, 'docs/migrate/other-tools.md'), 'utf8');
  const lines = page.match(/(?<=`ottla )[^`]+/g)!;
  expect(lines.length).toBeGreaterThan(40);
  for (const line of lines) expect(parse(line), line).toMatchObject({ command: { kind: 'client' }, output: '' });
});

test('a mistyped subcommand of any command is named, whatever flags follow it', () => {
  const all = Object.keys(CLIENT_COMMANDS).flatMap((command) => subcommandsOf(command).map((name) => [command, name]));
  expect(all.length).toBeGreaterThan(40);
  for (const [command, name] of all) {
    const advice = `has no command '${name}x'. Did you mean: ottla ${command} ${name}\n`;
    expect.soft(parse(`${command} ${name}x a --other 3`)).toEqual(refusal(advice));
  }
});

test.each([
  ['topics craete x --partitions 3', "'craete'. Did you mean: ottla topics create"],
  ['topics --port 1 craete x --partitions 3', 'ottla topics create'],
  ['topics --partitions 3 create x', 'must come before its options: ottla topics create'],
  ['topics --create --topic x', 'ottla topics create'],
  ['topics --topic x --delete', 'ottla topics delete'],
  ['topics frobnicate --all', 'The commands are list, create'],
  ['topics list x', 'too many arguments'],
  ['groups reset g --to earliest', "'reset'. Did you mean: ottla groups seek"],
  ['groups --group g --reset-offsets --to-earliest', 'ottla groups seek'],
  ['configs --alter --topic x', 'ottla configs set'],
  ['configs describe --topic x', 'ottla configs show'],
  ['acls create --allow-principal bob', 'ottla acls add'],
  ['acls add --allow-principal bob', 'Did you mean: --principal'],
  ['users create bob -p x', 'ottla users set'],
  ['quotas alter --add a=1', 'ottla quotas set'],
  ['cluster info --detailed', 'Did you mean: ottla cluster\n'],
  ['events list --follow', 'Did you mean: ottla events\n'],
  ['consume x -G g', 'Did you mean: --group'],
  ['acl list', 'ottla acls'],
  ['user create bob', 'ottla users'],
  ['security acl list', 'ottla acls'],
  ['registry subject list', 'ottla schemas'],
  ['-b localhost:1 topics', 'ottla topics -b localhost:1 [options]'],
  ['--tls topics create x', 'ottla topics --tls [options]'],
  ['--topic events --prot 1', '--port'],
])('%j is refused with %j', (line, advice) => {
  expect(parse(line)).toEqual(refusal(advice));
});

test('the hints name only commands and flags that exist', () => {
  for (const [command, verbs, meant] of FOREIGN_VERBS) {
    for (const verb of verbs.split(' '))
      expect.soft(parse(`${command} ${verb} --x`)).toEqual(refusal(`ottla ${meant}`));
    expect.soft(parse(meant).output, meant).not.toMatch(/unknown|no command|neither/);
  }
  for (const [commands, , meant] of FOREIGN_CLIENT_FLAGS.filter(([, , meant]) => typeof meant === 'string')) {
    for (const command of commands.replace('*', 'cluster').split(' ')) {
      const help = ['', ...subcommandsOf(command)].map((name) => parse(`${command} ${name} --help`).output).join('');
      for (const flag of meant.match(/--[\w-]+/g)!)
        expect.soft(help.includes(`${flag} `), `${command} ${flag}`).toBe(true);
    }
  }
});

test.each([
  'topics --user alice hunter2',
  'topics --user alice:my hunter2',
  'topics alice:hunter2',
  'cluster --user=alice hunter2',
  'topics -u alice:hunter2',
  'topics -ualice:hunter2',
  'topics --password hunter2',
  'topics --password=hunter2',
  'topics -X sasl.password=hunter2',
  'topics -Xpass=hunter2',
  'topics --sasl-mechanism --user=alice:hunter2',
  'topics --ca --user alice:hunter2',
  'users set bob -phunter2',
  'users --new-password hunter2 sett bob',
])('the error for %j does not show the password', (line) => {
  expect(parse(line)).toEqual({ command: { kind: 'exit', code: 2 }, output: expect.not.stringContaining('hunter2') });
});

test('the process title has neither the login nor a new password', () => {
  const args = 'users set bob --user alice:hunter2 --new-password hunter3 --new-password=hunter4'.split(' ');
  expect(maskedArguments(args).join(' ')).toBe('users set bob --user alice:* --new-password * --new-password=*');
  expect(maskedArguments(['configs', 'set', 'ssl.key.password=hunter2']).at(-1)).toBe('ssl.key.password=*');
});
