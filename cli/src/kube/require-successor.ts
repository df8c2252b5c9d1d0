/** Keeps a person from fencing the last member that could take over from the primary: nobody would notice before it fails. Pure. */
import { type MysqlCluster, readFencedMembers } from '@radondb/api';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from './connect.ts';

/** @throws NotDoneError when the primary would be left alone by fencing `member` */
export function requireSuccessor(
  { metadata, status }: MysqlCluster,
  member: string,
  { command, place }: Pick<KubeAccess, 'command' | 'place'>,
): void {
  const members = status?.members ?? [];
  const voters = members.filter(({ role }) => role !== 'reader').map(({ name }) => name);
  const declared = readFencedMembers(metadata.annotations);
  const free = voters.filter((name) => !declared.includes(name));
  // Alone from the beginning, a primary has no successor to lose.
  if (!free.includes(member) || free.length > 2 || voters.length < 2) return;
  const { name } = metadata;
  const left = free.find((it) => it !== member) ?? member;
  const fenced = voters.find((it) => declared.includes(it));
  const todo =
    fenced === undefined
      ? 'To fence it anyway, pass --force'
      : `Unfence ${fenced} first (${command} unfence ${name} ${fenced}${place}), or pass --force`;
  throw new NotDoneError(
    `${name}: ${member} was not fenced: no member could replace ${left}, so its failure would stop writes until it returns. ${todo}`,
  );
}
