/** Whether every word of the search occurs in one of the texts, in any case. */
export function containsWords(search: string, texts: readonly (string | null | undefined)[]): boolean {
  if (search === '') return true;
  const text = texts.join(' ').toLowerCase();
  return search
    .toLowerCase()
    .split(' ')
    .every((word) => text.includes(word));
}
