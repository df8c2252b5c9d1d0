/** Text that is HTML already. Everything else that goes into a template is escaped. */
export interface Html {
  readonly html: string;
}

type Part = string | number | Html | readonly Html[];

/** A template tag that escapes every interpolated value that is not Html. */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Html {
  const text = strings.reduce((sofar, literal, index) => {
    const part = parts[index - 1];
    return sofar + (part === undefined ? '' : render(part)) + literal;
  });
  return { html: text };
}

/** Text to paste, with a button that copies it. */
export function copyable(text: string, label: string): Html {
  return html`<span class="copyable"><code>${text}</code><button class="copy" aria-label="Copy: ${label}">Copy</button></span>`;
}

function render(part: Part): string {
  if (typeof part === 'string') return escapeHtml(part);
  if (typeof part === 'number') return String(part);
  if ('html' in part) return part.html;
  return part.map((it) => it.html).join('');
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
