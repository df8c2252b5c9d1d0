/** By this user variable the primary knows which sessions a proxy looks after, and waits until they have left (member/clients-leave.ts). */
export const PROXIED = 'radondb_proxy';
