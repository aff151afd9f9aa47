/** Recognizes records that are valid, but probably not what their writer meant. */

const LINE_BYTES_MAX = 4096;

/** Whether a line opens a JSON object or array that continues on the next line. */
export function opensJsonDocument(line: Buffer): boolean {
  if (line.length > LINE_BYTES_MAX) return false;
  const text = line.toString().trim();
  return /^[[{][[{\s]*($|".*[,:[{]$)/.test(text);
}
