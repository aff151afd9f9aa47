import { useLayoutEffect, useRef } from 'preact/hooks';
import type { SubjectSummary, TopicEncoding } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { prettyJson } from '../values/pretty-json.ts';
import type { PartDraft } from './encoding.ts';

/** Fills a draft with an example of the chosen subject, or else of the topic's schema. It never replaces the user's text. */
export function useExample(
  subjects: readonly SubjectSummary[],
  draft: PartDraft,
  onChange: (draft: PartDraft) => void,
  ofTopic: TopicEncoding | null | undefined,
): void {
  const { content, choice } = draft;
  const { schema, message = '' } = typeof choice === 'object' ? choice : {};
  const subject = subjects.find((each) => each.subject === schema || String(each.id) === schema)?.subject;
  // The form works without an example, and reports a registry's error when it is submitted.
  const chosen = usePoll(
    async (signal) =>
      subject === undefined ? null : call('schemaExample', { subject, ...(message && { message }) }, signal),
    { key: JSON.stringify([subject, message]), everyMs: null },
  );
  const json = choice === undefined ? ofTopic?.example : chosen.data?.text;

  // Only the first content and an example may be replaced, so a key that the user has cleared stays null.
  const replaceable = useRef(content.text === '' && !content.kept ? content : null);
  // A deferred effect could overwrite what the user has typed since the render.
  useLayoutEffect(() => {
    const isUnused = content === replaceable.current || (choice !== undefined && content.text === '' && !content.kept);
    if (!json || !isUnused) return;
    replaceable.current = { format: 'Text', text: prettyJson(json) };
    onChange({ ...draft, content: replaceable.current });
  }, [json]);
}
