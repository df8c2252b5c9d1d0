/** The table of docs/reference/cli.md. Pure. */
import { describeRight, RIGHTS, type Right } from '../src/kube/rights.ts';

export function renderRights(): string {
  const rows = Object.entries(RIGHTS).map(
    ([command, rights]) => `| \`${command}\` | ${rights.map(cell).join('; ')} |`,
  );
  return ['| command | needs |', '| --- | --- |', ...rows].join('\n');
}

function cell(right: Right): string {
  const { names, ofOperator, clusterWide, optional } = right;
  const text = [
    describeRight(right),
    ...(names === undefined ? [] : [`(${names.join(', ')})`]),
    ...(ofOperator === true ? ["in the operator's namespace"] : []),
    ...(clusterWide === true ? ['of the whole cluster'] : []),
  ].join(' ');
  return optional === true ? `_${text}_` : text;
}
