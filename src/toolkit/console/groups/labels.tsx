/** How the ID, type and state of a group are shown. Types and states that are not known here are shown as they are. */
import type { JSX } from 'preact';
import type { GroupSummary } from '../../public/groups.ts';
import { Badge, type Tone } from '../ui/layout.tsx';

const TONES = new Map<string, Tone>([
  ['Stable', 'good'],
  ['PreparingRebalance', 'warn'],
  ['CompletingRebalance', 'warn'],
  ['Assigning', 'warn'],
  ['Reconciling', 'warn'],
  ['NotReady', 'bad'],
]);

/** An ID without visible characters is quoted, so that there is something to read and to click. */
export function nameOf(id: string): string {
  return id.trim() === '' ? `"${id.replaceAll(' ', '\u00a0')}" (blank ID)` : id;
}

export function typeOf({ type, protocolType }: GroupSummary): string {
  if (type === 'consumer') return 'Consumer (KIP-848)';
  if (type === 'share') return 'Share (KIP-932)';
  if (type === 'streams') return 'Streams (KIP-1071)';
  if (type !== 'classic') return `${type.charAt(0).toUpperCase()}${type.slice(1)}`;
  if (protocolType === '') return 'Offsets only';
  if (protocolType === 'connect') return 'Connect';
  return protocolType === 'consumer' ? 'Classic' : `Classic (${protocolType})`;
}

export function stateOf({ state }: GroupSummary): string {
  return state.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

export function StateBadge({ group }: { group: GroupSummary }): JSX.Element {
  return <Badge tone={TONES.get(group.state) ?? 'neutral'}>{stateOf(group)}</Badge>;
}
