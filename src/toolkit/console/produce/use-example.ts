import { useEffect, useRef } from 'preact/hooks';
import type { SubjectSummary } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { prettyJson } from '../values/pretty-json.ts';
import type { Encoding, Part, PartDraft } from './encoding.ts';

/** Returns the schemas that the topic's settings name, or else its usual subjects. It is null while they load. */
export function useTopicEncodings(topic: string): Record<Part, Encoding> | null {
  const { data } = usePoll((signal) => call('topicConfigs', { topic }, signal).catch(() => []), { everyMs: null });
  if (data === undefined) return null;
  const setting = (key: string): string => data.find(({ name }) => name === key)?.value?.trim() ?? '';
  const encodingOf = (part: Part): Encoding => {
    const schema = setting(`ottla.${part}.schema`);
    if (schema === '') return { schema: `${topic}-${part}`, message: '', idIn: 'prefix', json: '' };
    return { schema, message: setting(`ottla.${part}.message`), idIn: 'none', json: '', isMapped: true };
  };
  return { key: encodingOf('key'), value: encodingOf('value') };
}

/** Fills a draft with an example of its subject, and never replaces the user's text. An untouched draft adopts `initial`. */
export function useExample(
  subjects: readonly SubjectSummary[],
  draft: PartDraft,
  onChange: (draft: PartDraft) => void,
  initial: Encoding | null,
): void {
  const state = useRef({ draft, first: draft, example: '' }).current;
  state.draft = draft;
  const currentEncoding = (): Encoding | null => state.draft.encoding ?? (state.draft === state.first ? initial : null);
  const { schema, message } = currentEncoding() ?? {};
  const subject = subjects.find((each) => each.subject === schema || String(each.id) === schema)?.subject;
  useEffect(() => {
    if (subject === undefined) return undefined;
    const abort = new AbortController();
    call('schemaExample', { subject, ...(message ? { message } : {}) }, abort.signal).then(
      ({ text }) => {
        const encoding = currentEncoding();
        if (abort.signal.aborted || encoding === null || !['', state.example].includes(encoding.json)) return;
        state.example = text === null ? '' : prettyJson(text);
        onChange({ ...state.draft, encoding: { ...encoding, json: state.example } });
      },
      // The form works without an example, and reports a registry's error when it is submitted.
      () => undefined,
    );
    return () => abort.abort();
  }, [subject, message]);
}
