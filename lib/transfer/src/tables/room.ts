/** A restore must not fill the volumes, which would stop the application's writes. */
import { type Condition, formatBytes, type MysqlCluster, readQuantity } from '@radondb/api';
import { volumeSizeOf } from '@radondb/api/status';
import { NotDoneError } from '@radondb/runtime/command';

const MIB = 1024 ** 2;
/** A replica deletes each relay log file once it has applied it. */
const RELAY_BYTES = 1024 * MIB;
/** The free space below which a member reports DiskNearlyFull. */
const RESERVE = { share: 0.05, least: 128 * MIB, most: 2048 * MIB };
const LOOK_EVERY_MS = 2_000;

export interface TableSizes {
  readonly rowBytes: number;
  readonly indexBytes: number;
}

/** @throws NotDoneError */
export function requireRoom(cluster: MysqlCluster, { rowBytes, indexBytes }: TableSizes): void {
  const percent = cluster.status?.storage?.usedPercent;
  if (percent === undefined) return;
  const size = readQuantity(volumeSizeOf(cluster)) ?? 0;
  const most = Math.max(size, readQuantity(cluster.spec.storage?.expand?.maximum ?? '0') ?? 0);
  const free = most - (size * percent) / 100;
  const tables = rowBytes + indexBytes;
  const logs =
    rowBytes + (cluster.status?.members?.length === 1 ? 0 : Math.min(rowBytes, RELAY_BYTES));
  const reserve = Math.min(RESERVE.most, Math.max(RESERVE.least, most * RESERVE.share));
  if (tables + logs + reserve <= free) return;
  throw new NotDoneError(
    `The restore needs about ${formatBytes(tables)} for the tables, ${formatBytes(logs)} for their binary and relay logs and ${formatBytes(reserve)} as a reserve. The volumes have ${formatBytes(free)} free. Increase spec.storage.size`,
  );
}

/** The sizes are estimates, so `signal` aborts if a volume becomes low on space after all. */
export function watchSpace(
  before: MysqlCluster,
  read: () => Promise<MysqlCluster>,
): Disposable & { readonly signal: AbortSignal } {
  const low = new AbortController();
  const look = (cluster: MysqlCluster): void => {
    const now = diskSpaceOf(cluster);
    if (now?.status === 'False' && now.reason !== diskSpaceOf(before)?.reason)
      low.abort(
        new NotDoneError(
          `The restore has stopped, because a volume is low on space. ${now.message}`,
        ),
      );
  };
  // The copy does not depend on the Kubernetes API, so a failed request must not end it.
  const timer = setInterval(() => void read().then(look, () => {}), LOOK_EVERY_MS);
  return { signal: low.signal, [Symbol.dispose]: () => clearInterval(timer) };
}

function diskSpaceOf({ status }: MysqlCluster): Condition | undefined {
  return status?.conditions?.find(({ type }) => type === 'DiskSpace');
}
