import { HISTORY_SCRIPT } from './history-script.ts';
import { escapeHtml } from './html.ts';
import { STYLE } from './style.ts';

/**
 * Polls while the tab is visible. An open event stream would not notice a frozen server, and would
 * use up one of the six connections that a browser allows for all tabs.
 */
const SCRIPT = `
const [main, notice] = ['main', '#notice'].map((it) => document.querySelector(it));
const started = new WeakSet();
let isPolling = false;
// Nodes that have not changed stay in place, and so do the selection, the focus and the history.
const patch = (parent, next) => {
  const [before, after] = [parent, next].map((it) => [...it.childNodes]);
  for (const it of before.slice(after.length)) it.remove();
  after.forEach((node, index) => {
    const old = before[index];
    if (old === undefined) parent.append(node);
    else if (!old.cloneNode().isEqualNode(node.cloneNode())) old.replaceWith(node);
    else if (!old.dataset?.cluster) patch(old, node);
  });
};
const poll = async () => {
  // A tab that returns must not show its old state.
  if (document.hidden) main.style.visibility = 'hidden';
  if (document.hidden || isPolling) return;
  isPolling = true;
  if (notice.hidden) notice.querySelector('time').textContent = new Date().toISOString().slice(0, 19).replace('T', ' ') + ' UTC';
  const html = await fetch('/events', { signal: AbortSignal.timeout(5000) }).then((it) => it.text()).then((it) => JSON.parse(it.slice(it.indexOf('"')))).catch(() => null);
  isPolling = false;
  [notice.hidden, main.hidden] = [html !== null, html === null];
  if (html === null || document.hidden) return;
  main.style.visibility = '';
  patch(main, Object.assign(document.createElement('template'), { innerHTML: html }).content);
  for (const frame of main.querySelectorAll('.history'))
    if (!started.has(frame)) { started.add(frame); startHistory(frame); }
};
main.addEventListener('click', ({ target }) => {
  if (!target.matches('.copy')) return;
  getSelection().selectAllChildren(target.previousSibling);
  navigator.clipboard.writeText(target.previousSibling.textContent);
});
document.addEventListener('visibilitychange', poll);
setInterval(poll, 1000);
poll();
`;

/** Renders the initial page. The Content Security Policy allows only elements with `nonce`. */
export function renderDocument(body: string, nonce: string, statusCommand: string): string {
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>RadonDB MySQL</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link nonce="${nonce}" rel="stylesheet" href="/uplot.css">
<style nonce="${nonce}">${STYLE}</style></head>
<body><h1>RadonDB MySQL</h1>
<div id="notice" class="summary unknown" role="alert" hidden><h2>Unreachable since <time></time></h2>
<p>The process that serves this page does not answer, so the state is unknown. The page keeps trying.</p></div>
<main>${body}</main>
<footer>Read-only, on this machine only. <code>${escapeHtml(statusCommand)}</code> shows the same in a terminal.</footer>
<script nonce="${nonce}" src="/uplot.js"></script>
<script nonce="${nonce}">${HISTORY_SCRIPT}${SCRIPT}</script></body></html>
`;
}
