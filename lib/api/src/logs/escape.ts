/** Makes text from clients safe to show in a terminal. */

const CONTROL = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** Writes control characters, line separators and bidirectional overrides as `\u001b`. */
export function escapeControls(text: string): string {
  return text.replaceAll(CONTROL, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** The same for text that has its own layout: newlines and tabs stay. */
export function escapeLines(text: string): string {
  return text.replaceAll(/[^\n\t]+/g, escapeControls);
}

/** The same for a name or message inside a line: newlines and tabs become spaces. */
export function printable(text: string): string {
  return escapeControls(text.replaceAll(/[\n\r\t]+/g, ' '));
}
