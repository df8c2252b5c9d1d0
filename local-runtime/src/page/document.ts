import { HISTORY_SCRIPT } from './history-script.ts';
import { escapeHtml } from './html.ts';
import { STYLE } from './style.ts';

/** Applies server-sent updates and shows the connection state. EventSource reconnects by itself. */
const SCRIPT = `
const main = document.querySelector('main');
const live = document.getElementById('live');
const events = new EventSource('/events');
const show = (text, kind) => { live.textContent = text; live.className = kind; };
const started = new WeakSet();
// A cluster's history stays in place, so that a selection in it survives the updates.
const replace = (html) => {
  const next = Object.assign(document.createElement('template'), { innerHTML: html }).content;
  const [kept, fresh] = [main, next].map((it) => [...it.querySelectorAll('.history')]);
  const keysOf = (frames) => frames.map((it) => it.dataset.cluster).join();
  if (kept.length === 0 || keysOf(kept) !== keysOf(fresh)) main.replaceChildren(next);
  else kept.forEach((frame, index) => {
    for (const it of [...frame.parentNode.childNodes]) if (it !== frame) it.remove();
    const nodes = [...fresh[index].parentNode.childNodes];
    frame.before(...nodes.slice(0, nodes.indexOf(fresh[index])));
    frame.after(...nodes.slice(nodes.indexOf(fresh[index]) + 1));
  });
  for (const frame of main.querySelectorAll('.history'))
    if (!started.has(frame)) { started.add(frame); startHistory(frame); }
};
events.addEventListener('update', (event) => {
  const html = JSON.parse(event.data);
  if (main.dataset.last !== html) { replace(html); main.dataset.last = html; }
  show('live', 'good');
});
events.addEventListener('error', () => show('disconnected', 'bad'));
`;

/** Renders the initial page. The Content Security Policy allows only elements with `nonce`. */
export function renderDocument(body: string, nonce: string, statusCommand: string): string {
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>RadonDB MySQL</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link nonce="${nonce}" rel="stylesheet" href="/uplot.css">
<style nonce="${nonce}">${STYLE}</style></head>
<body><div class="top"><h1>RadonDB MySQL</h1><span id="live">connecting</span></div>
<main>${body}</main>
<footer>Read-only, on this machine only. <code>${escapeHtml(statusCommand)}</code> shows the same in a terminal.</footer>
<script nonce="${nonce}" src="/uplot.js"></script>
<script nonce="${nonce}">${HISTORY_SCRIPT}${SCRIPT}</script></body></html>
`;
}
