/** The browser's code for the load chart, which uPlot draws. The server renders the tables. */
export const HISTORY_SCRIPT = `
// uPlot calls these functions whenever it draws, so the colors follow the scheme.
const colour = (name) => () => getComputedStyle(document.documentElement).getPropertyValue('--' + name);
const WAIT_COLOURS = ['s5', 's0', 's3', 's4', 's1', 's2', 's7'];
const MARKS = { failover: 'bad', crash: 'bad', interruption: 'busy', switchover: 'accent', restart: 'dim', start: 'dim', backup: 'good' };
const seconds = (time) => Date.parse(time) / 1000;

function startHistory(frame) {
  const [plot, legend, tables, members, form] = ['.plot', '.legend', '.report', 'select', 'form'].map((it) => frame.querySelector(it));
  // The chart shows the last hours, or else the period of the form. The tables show the selection in it.
  let hours = 1, period = null, selected = null, chart = null, asked = 0, isEdited = false;
  const isInUse = () => selected || plot.matches(':hover') || !getSelection().isCollapsed;
  // Only the answer to the latest question is shown.
  const load = async ([since, until], isAutomatic) => {
    const question = ++asked;
    const query = new URLSearchParams({ cluster: frame.dataset.cluster, of: members.value, since, until });
    const answer = await fetch('/history?' + query).then((it) => it.json()).catch(() => ({ problem: 'Cannot read the history. The page keeps trying.' }));
    // A new chart would cancel a drag that has begun meanwhile.
    if (question !== asked || (isAutomatic && chart && isInUse())) return;
    if (!selected || answer.problem) { chart?.destroy(); chart = null; legend.replaceChildren(); }
    if (answer.problem) {
      tables.textContent = answer.problem;
      if (selected) [hours, period, selected] = [0, selected, null];
      return;
    }
    tables.innerHTML = answer.html;
    if (!isAutomatic || !isEdited) for (const it of ['since', 'until']) form[it].value = answer[it].slice(0, 16);
    chart ??= drawLoad(plot, legend, answer, (range) => range ? load(selected = range) : selected && refresh());
  };
  const refresh = (isAutomatic) => {
    selected = null;
    isEdited &&= isAutomatic;
    for (const it of frame.querySelectorAll('[data-hours]')) it.ariaPressed = Number(it.dataset.hours) === hours;
    load(hours ? [Date.now() - hours * 3600000, Date.now()] : period, isAutomatic);
  };
  frame.addEventListener('click', ({ target }) => { if (target.dataset.hours) { hours = Number(target.dataset.hours); refresh(); } });
  members.addEventListener('change', () => refresh());
  form.addEventListener('input', () => { isEdited = true; });
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    [hours, period] = [0, [form.since, form.until].map((it) => it.valueAsNumber)];
    refresh();
  });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => chart?.redraw(false));
  new ResizeObserver(() => plot.clientWidth > 200 && chart?.setSize({ width: plot.clientWidth, height: 220 })).observe(plot);
  const timer = setInterval(() => {
    if (!frame.isConnected) return clearInterval(timer);
    if (!document.hidden && (chart === null || (hours > 0 && hours <= 6 && !isInUse()))) refresh(true);
  }, 15000);
  refresh();
}

function drawLoad(plot, legend, report, onSelect) {
  const kinds = Object.keys(report.waitNames);
  // The last step is repeated, so that it has a width.
  const steps = [...report.steps, { ...report.steps.at(-1), at: report.until }];
  const valuesOf = (value) => steps.map((it) => (it.recordedSeconds === 0 ? null : value(it)));
  const stacked = kinds.map((_, top) => valuesOf((it) => kinds.slice(0, top + 1).reduce((sum, kind) => sum + it.waits[kind], 0)));
  const names = [...kinds.map((it) => report.waitNames[it]), 'connections (right axis)'];
  const labels = names.map((name, index) => {
    const label = document.createElement('span');
    label.append(Object.assign(document.createElement('i'), { className: WAIT_COLOURS[index]?.replace('s', 'b') ?? 'line' }), name + ' ', document.createElement('b'));
    return label;
  });
  const time = document.createElement('b');
  legend.replaceChildren(...labels, time);
  const showValues = ({ cursor }) => {
    const step = steps[cursor.idx];
    const values = step?.recordedSeconds ? [...kinds.map((it) => step.waits[it].toFixed(2)), step.maxConnections] : [];
    labels.forEach((label, index) => { label.lastChild.textContent = values[index] ?? ''; });
    time.textContent = step ? step.at.slice(5, 16).replace('T', ' ') + ' UTC' : '';
  };
  const paths = uPlot.paths.stepped({ align: 1 });
  const axis = { stroke: colour('dim'), grid: { stroke: colour('line'), width: 1 }, ticks: { show: false } };
  const range = (least) => (_chart, _min, max) => [0, Math.max(least, (max ?? 0) * 1.2)];
  const dayAndTime = (_chart, ticks) => ticks.map((it) => new Date(it * 1000).toISOString().slice(report.stepSeconds > 300 ? 5 : 11, 16).replace('T', ' '));
  const chart = new uPlot({
    width: plot.clientWidth, height: 220, legend: { show: false },
    tzDate: (at) => uPlot.tzDate(new Date(at * 1000), 'Etc/UTC'),
    cursor: { y: false, points: { show: false }, drag: { setScale: false } },
    scales: { y: { range: range(1) }, connections: { range: range(10) } },
    axes: [{ ...axis, space: 90, size: 30, values: dayAndTime }, { ...axis, size: 40 }, { ...axis, size: 45, side: 1, scale: 'connections', grid: { show: false } }],
    series: [{},
      ...kinds.map((_, index) => ({ paths, fill: colour(WAIT_COLOURS[index]), width: 0, points: { show: false } })).reverse(),
      { paths, scale: 'connections', stroke: colour('text'), width: 1, dash: [3, 3], points: { show: false } }],
    hooks: {
      draw: [(it) => drawMarks(it, report)],
      setCursor: [showValues],
      setSelect: [(it) => it.select.width > 0 && onSelect([it.select.left, it.select.left + it.select.width].map((x) => Math.round(it.posToVal(x, 'x') * 1000)))],
    },
  }, [steps.map((it) => seconds(it.at)), ...stacked.reverse(), valuesOf((it) => it.maxConnections)], plot);
  // uPlot suppresses the click at the end of a drag.
  chart.over.addEventListener('click', () => onSelect(null));
  return chart;
}

function drawMarks(chart, report) {
  const { ctx, bbox: { top, height, left, width } } = chart;
  const xOf = (time) => chart.valToPos(seconds(time), 'x', true);
  const line = 13 * devicePixelRatio;
  ctx.save();
  ctx.font = 11 * devicePixelRatio + 'px system-ui, sans-serif';
  ctx.textBaseline = 'top';
  ctx.fillStyle = colour('dim')();
  ctx.globalAlpha = 0.15;
  for (const gap of report.gaps) ctx.fillRect(xOf(gap.since), top, Math.max(1, xOf(gap.until) - xOf(gap.since)), height);
  ctx.globalAlpha = 1;
  const labelled = {};
  for (const { at, kind } of report.events) {
    const x = Math.round(xOf(at));
    ctx.fillStyle = colour(MARKS[kind])();
    ctx.fillRect(x, top, devicePixelRatio, height);
    if (x - labelled[kind] < 6 * line) continue;
    labelled[kind] = x;
    const isAtEnd = x > left + width - 5 * line;
    ctx.textAlign = isAtEnd ? 'right' : 'left';
    ctx.fillText(kind, x + (isAtEnd ? -4 : 4), top + line * Object.keys(MARKS).indexOf(kind));
  }
  ctx.restore();
}
`;
