/** The table of docs/reference/cli.md. Pure. */
import { describeRight, RIGHTS, type Right } from '../src/kube/rights.ts';

export function renderRights(): string {
  const groups = Map.groupBy(Object.keys(RIGHTS), (name) => RIGHTS[name].map(cell).join('; '));
  const rows = [...groups].map(([needs, names]) => `| \`${names.join('`, `')}\` | ${needs} |`);
  return ['| command | needs |', '| --- | --- |', ...rows].join('\n');
}

function cell(right: Right): string {
  const { names, ofOperator, clusterWide, optional } = right;
  const text = [
    describeRight(right).replace('.radondb.com', ''),
    ...(names === undefined ? [] : [`(${names.join(', ')})`]),
    ...(ofOperator === true ? ["in the operator's namespace"] : []),
    ...(clusterWide === true ? ['of the whole cluster'] : []),
  ].join(' ');
  return optional === true ? `_${text}_` : text;
}
