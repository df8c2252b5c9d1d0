/** The style sheet, with a light and a dark palette. It loads no external assets. */
export const STYLE = `
:root {
  --bg: #f6f7f9; --card: #fff; --text: #1b2230; --dim: #667085; --line: #e3e7ee;
  --good: #12875a; --good-bg: #e3f5ec; --bad: #c4320a; --bad-bg: #fdeae3; --busy: #9a6700; --busy-bg: #fdf3d7;
  --accent: #2f5bea; --accent-bg: #e8eefe;
  --s0: #2f5bea; --s1: #12a1a1; --s2: #8a5cf6; --s3: #e0902f; --s4: #d6409f; --s5: #3c9a5f; --s6: #b8552b; --s7: #5f6b7a;
}
@media (prefers-color-scheme: dark) {
  :root {
    --bg: #0e1218; --card: #171d26; --text: #e6eaf1; --dim: #93a0b4; --line: #283140;
    --good: #4fcf98; --good-bg: #12301f; --bad: #ff8a66; --bad-bg: #3a1c12; --busy: #f0c14b; --busy-bg: #33290c;
    --accent: #8aa9ff; --accent-bg: #1b2748;
    --s0: #6f93ff; --s1: #38c6c6; --s2: #ab8bff; --s3: #f0ae5b; --s4: #ee74bf; --s5: #63c487; --s6: #dd8358; --s7: #8b98aa;
  }
}
* { box-sizing: border-box; }
body { margin: 0 auto; padding: 24px; max-width: 1180px; background: var(--bg); color: var(--text);
  font: 14px/1.5 system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", sans-serif; }
code, time, dd, .epoch { font-family: ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace; font-size: 12.5px; }
h1, h2, h3, h4, p, dl, dd, ul, ol { margin: 0; padding: 0; }
h1 { margin-bottom: 12px; font-size: 14px; color: var(--dim); } h4 { font-size: 12px; color: var(--dim); font-weight: 600; }
h2 { font-size: 22px; letter-spacing: -.01em; overflow-wrap: anywhere; } h2 time, .tiles time { display: inline-block; font: inherit; }
h2 i { display: inline-block; width: 11px; height: 11px; margin: 0 8px 2px 6px; border-radius: 50%; background: var(--tone); }
h2 span { display: inline-block; color: var(--tone); } h2 span::first-letter { text-transform: uppercase; }
.good { --tone: var(--good); --tint: var(--card); } .busy { --tone: var(--busy); --tint: var(--busy-bg); }
.bad { --tone: var(--bad); --tint: var(--bad-bg); } .unknown, .unchecked { --tone: var(--dim); --tint: var(--card); }
.unknown ~ .topology { filter: grayscale(1); }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
section, #notice, main > .summary { margin-bottom: 32px; }
nav a { display: inline-block; margin: 0 8px 12px 0; padding: 3px 12px; border: 1px solid var(--line); border-radius: 99px; color: var(--tone); background: var(--tint); text-decoration: none; }
.summary { padding: 14px 16px; border: 1px solid var(--line); border-radius: 12px; background: var(--tint); }
.summary ul { list-style: none; } .summary b { font-weight: 600; } .summary.bad ul + ul li + li { color: var(--dim); font-size: 13px; } .summary .copyable { margin-top: 4px; } .summary li { margin-top: 10px; padding-top: 10px; border-top: 1px solid color-mix(in srgb, var(--dim) 22%, transparent); overflow-wrap: anywhere; }
header { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 6px 24px; }
.facts { display: flex; flex-wrap: wrap; gap: 4px 24px; }
dt { color: var(--dim); font-size: 11.5px; } dd { overflow-wrap: anywhere; }
.problems { margin: 6px 0; padding: 10px 14px; border-radius: 10px; background: var(--bad-bg); }
.tiles { display: grid; grid-template-columns: repeat(4, minmax(0, 1fr)); gap: 1px; margin: 14px 0; overflow: hidden; background: var(--card); border: 1px solid var(--line); border-radius: 12px; }
.tiles > div { padding: 10px 16px; outline: 1px solid var(--line); } .tiles .wide { grid-column: span 2; }
.tiles p { font-size: 15px; font-weight: 600; } .tiles small { display: block; color: var(--dim); }
.copyable { display: flex; align-items: center; gap: 2px 10px; } .copyable code { font-size: 13px; font-weight: 400; overflow-wrap: anywhere; user-select: all; }
.topology { display: grid; grid-template-columns: repeat(auto-fit, minmax(270px, 1fr)); gap: 14px; }
.member { display: flex; flex-direction: column; background: var(--card); border: 1px solid var(--line); border-left: 4px solid var(--dim); border-radius: 12px; padding: 14px 16px; }
.member h3 { display: flex; justify-content: space-between; align-items: baseline; font-size: 15px; }
.role { font-size: 12px; font-weight: 500; color: var(--dim); }
.member.primary { border-left-color: var(--accent); } .member.primary .role { color: var(--accent); font-weight: 700; }
.member.good { border-left-color: var(--good); } .member.busy { border-left-color: var(--busy); } .member.bad { border-left-color: var(--bad); }
.state { font-weight: 600; margin-top: 2px; }
.state i { display: inline-block; width: 8px; height: 8px; border-radius: 50%; margin-right: 7px; background: currentColor; }
.primary .state { color: var(--accent); } .good .state { color: var(--good); } .busy .state { color: var(--busy); } .bad .state { color: var(--bad); }
.why { color: var(--dim); font-size: 13px; overflow-wrap: anywhere; } .why + .why { margin-bottom: 10px; }
.member dl { display: grid; grid-template-columns: repeat(4, auto); gap: 8px 14px; margin-top: auto; padding-top: 10px; border-top: 1px solid var(--line); }
.errant { color: var(--bad); margin-top: 8px; overflow-wrap: anywhere; }
.timeline-title { margin: 22px 0 8px; }
.timeline { list-style: none; background: var(--card); border: 1px solid var(--line); border-radius: 12px; }
.timeline li { padding: 12px 16px; } .timeline li + li { border-top: 1px solid var(--line); }
.what { display: grid; grid-template-columns: auto auto minmax(0, 1fr) auto auto minmax(80px, auto); align-items: baseline; gap: 4px 12px; margin-bottom: 8px; }
.what.brief { grid-template-columns: minmax(0, 1fr) auto minmax(80px, auto); margin: 0; } .what strong { text-align: right; font-size: 15px; } .what time { color: var(--dim); }
.cause { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.cause, .epoch { color: var(--dim); }
.kind { padding: 0 8px; border-radius: 6px; font-size: 12px; font-weight: 600; background: var(--accent-bg); color: var(--accent); }
.kind.failover { background: var(--busy-bg); color: var(--busy); } .kind.bootstrap { background: var(--good-bg); color: var(--good); }
svg { display: block; width: 100%; height: 14px; border-radius: 4px; background: var(--bg); }
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; margin-top: 6px; font-size: 12px; color: var(--dim); }
.legend b { color: var(--text); font-weight: 600; } .legend i { display: inline-block; width: 9px; height: 9px; border-radius: 2px; margin-right: 5px; }
.s0 { fill: var(--s0); } .s1 { fill: var(--s1); } .s2 { fill: var(--s2); } .s3 { fill: var(--s3); } .s4 { fill: var(--s4); } .s5 { fill: var(--s5); } .s6 { fill: var(--s6); } .s7 { fill: var(--s7); }
.b0 { background: var(--s0); } .b1 { background: var(--s1); } .b2 { background: var(--s2); } .b3 { background: var(--s3); } .b4 { background: var(--s4); } .b5 { background: var(--s5); } .b6 { background: var(--s6); } .b7 { background: var(--s7); }
.charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(270px, 1fr)); gap: 14px; margin-top: 14px; }
.charts > p { grid-column: 1 / -1; margin-top: -8px; color: var(--dim); font-size: 12px; overflow-wrap: anywhere; }
.chart { margin: 0; background: var(--card); border: 1px solid var(--line); border-radius: 12px; padding: 12px 16px; }
.chart h4, .axis { display: flex; justify-content: space-between; } .chart small, .axis { color: var(--dim); font-size: 11.5px; font-weight: 400; }
.chart svg { height: 100px; margin-top: 8px; overflow: visible; }
.chart path { fill: none; stroke-width: 1.5; stroke-linejoin: round; vector-effect: non-scaling-stroke; }
path.s0 { stroke: var(--s0); } path.s1 { stroke: var(--s1); } path.s2 { stroke: var(--s2); } path.s3 { stroke: var(--s3); } path.s4 { stroke: var(--s4); } path.s5 { stroke: var(--s5); } path.s6 { stroke: var(--s6); } path.s7 { stroke: var(--s7); }
.history { margin-top: 14px; background: var(--card); border: 1px solid var(--line); border-radius: 12px; padding: 12px 16px; }
.controls { display: flex; flex-wrap: wrap; align-items: center; gap: 6px; } .controls span { display: flex; gap: 6px; margin-left: auto; }
form.controls { margin-top: 10px; gap: 6px 12px; font-size: 12px; color: var(--dim); } form small { font-size: inherit; }
button, select, input { flex: none; font: inherit; font-size: 12px; font-weight: 400; padding: 2px 9px; color: var(--text); background: var(--bg); border: 1px solid var(--line); border-radius: 6px; cursor: pointer; }
.controls button[aria-pressed=true] { color: var(--accent); background: var(--accent-bg); font-weight: 600; }
.history .u-select { background: var(--accent); opacity: .18; } .legend i.line { height: 5px; border-top: 1px dashed var(--text); border-radius: 0; }
.report { margin-top: 10px; font-size: 13px; overflow-x: auto; }
.report table { width: 100%; margin-top: 10px; border-collapse: collapse; font-size: 12.5px; }
.report caption { text-align: left; font-weight: 600; } .report th { color: var(--dim); font-size: 11px; font-weight: 500; text-align: left; }
.report th, .report td { padding: 3px 12px 3px 0; vertical-align: top; white-space: nowrap; border-bottom: 1px solid var(--line); }
.report td:last-child { width: 100%; min-width: 260px; white-space: normal; overflow-wrap: anywhere; }
footer { color: var(--dim); font-size: 12px; overflow-wrap: anywhere; }
@media (max-width: 760px) {
  body { padding: 12px; } h2 { font-size: 19px; } .what { display: flex; flex-wrap: wrap; } .cause { white-space: normal; } .controls span { margin-left: 0; }
  .tiles { grid-template-columns: repeat(2, minmax(0, 1fr)); } .tiles > div { padding: 8px 12px; } .tiles > :not(.wide) .copyable { flex-wrap: wrap; }
  button, select, input { min-height: 30px; }
}
`;
