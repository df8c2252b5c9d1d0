/** The page that says which MySQL settings are applied without a restart. */
import { DYNAMIC_VARIABLES, RESTART_VARIABLES } from '@radondb/api/my-cnf';

const list = (names: readonly string[]): string =>
  names
    .toSorted()
    .map((name) => `\`${name}\``)
    .join(', ');

export function renderSettingsReference(): string {
  return `<!-- Generated from lib/api/src/my-cnf by npm run generate. -->

# MySQL settings

A change of [\`spec.mysql.config\`](../guides/configure.md) is applied online if the setting is in the next list.
Any other change causes a rolling restart.

## Applied online

${list([...DYNAMIC_VARIABLES])}

## Applied with a restart

Read-only variables need a restart. So do the following, although MySQL can change them online. An online change
reaches all members at once, while a rolling restart stops at the first member that fails.

| Reason | Settings |
| --- | --- |
${RESTART_VARIABLES.map(({ reason, names }) => `| ${reason} | ${list(names)} |`).join('\n')}

The settings that the operator owns are [refused](../guides/configure.md#settings-that-are-refused).
`;
}
