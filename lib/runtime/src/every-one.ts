/** Waits for all, also when one has failed: nothing may go on behind the next step's back. @throws the first failure */
export async function everyOne(works: readonly Promise<unknown>[]): Promise<void> {
  const ends = await Promise.allSettled(works);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
}
