/** The browser's code for the load chart, which uPlot draws. The server renders the tables. */
export const HISTORY_SCRIPT = `
const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue('--' + name);
const WAIT_COLOURS = ['s5', 's0', 's3', 's4', 's1', 's2', 's7'];
const MARKS = { failover: 'bad', crash: 'bad', switchover: 'accent', start: 'dim', backup: 'good' };
const seconds = (time) => Date.parse(time) / 1000;

function startHistory(frame) {
  const [plot, legend, tables, members] = ['.plot', '.legend', '.report', 'select'].map((it) => frame.querySelector(it));
  let hours = 1, chart = null, selected = null, asked = 0;
  const isInUse = () => selected || plot.matches(':hover') || !getSelection().isCollapsed;
  // Only the answer to the latest question is shown.
  const load = async ([since, until], show, isAutomatic) => {
    const question = ++asked;
    const query = new URLSearchParams({ cluster: frame.dataset.cluster, of: members.value, since, until });
    const answer = await fetch('/history?' + query).then((it) => it.json(), () => ({ problem: 'Cannot reach the status page.' }));
    // A new chart would cancel a drag that has begun meanwhile.
    if (question !== asked || (isAutomatic && isInUse())) return;
    if (answer.problem) { tables.textContent = answer.problem; chart?.destroy(); chart = null; legend.replaceChildren(); return; }
    tables.innerHTML = answer.html;
    show?.(answer);
  };
  const refresh = (isAutomatic) => {
    selected = null;
    for (const it of frame.querySelectorAll('button')) it.ariaPressed = Number(it.dataset.hours) === hours;
    return load([Date.now() - hours * 3600000, Date.now()], (report) => {
      chart?.destroy();
      chart = drawLoad(plot, legend, report, (range) => range ? load(selected = range) : selected && refresh());
    }, isAutomatic);
  };
  frame.addEventListener('click', ({ target }) => { if (target.dataset.hours) { hours = Number(target.dataset.hours); refresh(); } });
  members.addEventListener('change', () => refresh());
  new ResizeObserver(() => plot.clientWidth > 200 && chart?.setSize({ width: plot.clientWidth, height: 220 })).observe(plot);
  const timer = setInterval(() => {
    if (!frame.isConnected) return clearInterval(timer);
    if (!document.hidden && !isInUse() && (hours <= 6 || chart === null)) refresh(true);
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
  ctx.fillStyle = colour('dim');
  ctx.globalAlpha = 0.15;
  for (const gap of report.gaps) ctx.fillRect(xOf(gap.since), top, Math.max(1, xOf(gap.until) - xOf(gap.since)), height);
  ctx.globalAlpha = 1;
  const labelled = {};
  for (const { at, kind } of report.events) {
    const x = Math.round(xOf(at));
    ctx.fillStyle = colour(MARKS[kind]);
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
