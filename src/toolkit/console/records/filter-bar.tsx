/** The text search and the filter expression, with the expression's error and help below them. */
import type { JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { setQuery } from '../shell/route.ts';
import { ErrorNotice } from '../ui/layout.tsx';
import { SearchBox } from './filters.tsx';

const EXAMPLES = [
  ['value.total > 10 && headers.source == "test"', 'A field and a header'],
  ['value.status in ["failed", "expired"]', 'One of several values'],
  ['has(value.error)', 'A field exists'],
  ['value.items.exists(item, item.quantity > 1)', 'Any item of a list'],
  ['keyText.matches("^order-[0-9]+$")', 'A regular expression'],
  ['time > now - duration("15m")', 'The last 15 minutes'],
] as const;

/** A restart of the broker replaces the view, so the text that is not applied yet is kept here, with the URL of its page. */
let draft = { url: '', text: '' };

export interface FilterBarProps {
  readonly search: string;
  readonly filter: string;
  /** The broker's objection to `filter`. */
  readonly error: Error | undefined;
}

/** An expression is applied with Enter, because it is invalid for most of the time that it takes to type. */
export function FilterBar({ search, filter, error }: FilterBarProps): JSX.Element {
  const [typed, setTyped] = useState(filter);
  const [isHelpShown, setHelpShown] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const errorId = useId();
  useLayoutEffect(() => setTyped(draft.url === location.href ? draft.text : filter), [filter]);

  const apply = (text: string): void => {
    draft = { url: '', text: '' };
    setQuery({ filter: text.trim(), record: undefined });
  };
  const type = (text: string): void => {
    setTyped(text);
    draft = { url: location.href, text };
    if (text === '' && filter !== '') apply('');
    input.current?.focus();
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    apply(typed);
    input.current?.focus();
  };

  return (
    <>
      <div class="row record-filters">
        <SearchBox search={search} />
        <form class="row" data-pending={typed.trim() !== filter.trim() || undefined} onSubmit={submit}>
          <input
            ref={input}
            class="mono"
            aria-label="Filter"
            aria-invalid={error !== undefined}
            aria-describedby={error && errorId}
            placeholder="Filter, such as value.total > 10"
            enterKeyHint="search"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={typed}
            onInput={(event) => type(event.currentTarget.value)}
          />
          {typed.trim() !== filter.trim() ? (
            <button type="submit" class="primary">
              Apply
            </button>
          ) : (
            filter !== '' && (
              <button key="clear" type="button" aria-label="Clear the filter" onClick={() => type('')}>
                Clear
              </button>
            )
          )}
          <button
            type="button"
            aria-label="Filter help"
            aria-expanded={isHelpShown}
            onClick={() => setHelpShown(!isHelpShown)}
          >
            Help
          </button>
        </form>
      </div>

      {error && (
        <div id={errorId}>
          <ErrorNotice error={error} />
        </div>
      )}
      {isHelpShown && <Help onChoose={type} />}
    </>
  );
}

function Help({ onChoose }: { onChoose: (example: string) => void }): JSX.Element {
  return (
    <section class="card padded record-help" aria-label="Filter language">
      <p>
        A filter is a CEL expression over <code>key</code> and <code>value</code> (JSON, a decoded record or text),{' '}
        <code>keyText</code>, <code>valueText</code>, <code>headers</code>, <code>partition</code>, <code>offset</code>,{' '}
        <code>time</code> and <code>timestamp</code> (in milliseconds). A record on which it fails, as for a missing
        field, does not match. Choose an example to edit it.
      </p>
      <dl>
        {EXAMPLES.map(([example, meaning]) => (
          <div key={example}>
            <dt class="muted">{meaning}</dt>
            <dd>
              <button type="button" class="link mono" onClick={() => onChoose(example)}>
                {example}
              </button>
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
